/** Recognizes the pages of this package, which a command may replace. */

const PAGE_START =
  /^<!doctype html>\s[^]*?<\/title>\s*<style>\s*:root \{ color-scheme: light dark; --back: /;

/** Whether `head` is the start of a page of a history, of transactions or of a race. */
export const isCheckerPage = (head: string): boolean => PAGE_START.test(head);
