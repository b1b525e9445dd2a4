// Makes a whole row of a story follow the link in its time cell.

export function attachStoryRows(): void {
  for (const link of document.querySelectorAll<HTMLAnchorElement>('.sequence .at a')) {
    link.closest('tr')?.addEventListener('click', ({ target }) => {
      const isOnLink = target instanceof Element && target.closest('a') !== null;
      // A click that ends a text selection must not scroll the page.
      if (!isOnLink && getSelection()?.isCollapsed !== false) link.click();
    });
  }
}
