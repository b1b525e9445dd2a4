// The HTML layout shared by the server's pages: breadcrumbs, a stylesheet, one script, and a
// Content Security Policy that allows only that stylesheet and script.

import { pageScript } from '../../../report/bundle.ts';
import { hashSource } from '../../../report/document.ts';
import type { Markup } from '../../../report/markup.ts';
import { escapeText, html, NOTHING } from '../../../report/markup.ts';
import { PAGE_STYLE } from '../../../report/styles/sheet.ts';
import { SERVE_STYLE } from './style.ts';

const STYLE = PAGE_STYLE + SERVE_STYLE;

export interface Page {
  readonly title: string;
  /** The parent pages, as `[label, URL]` pairs. */
  readonly breadcrumbs: readonly (readonly [string, string])[];
  readonly body: Markup;
  /** The URL of the event stream that updates the body, or null for a static page. */
  readonly live: string | null;
  /** Whether to use the wide layout, which suits an embedded report. */
  readonly wide?: boolean;
}

function policyOf(script: string): string {
  return [
    "default-src 'none'",
    `script-src ${hashSource(script)}`,
    `style-src ${hashSource(STYLE)}`,
    "connect-src 'self'",
    "frame-src 'self'",
    'img-src data:',
    "base-uri 'none'",
    "form-action 'self'",
    "frame-ancestors 'none'",
  ].join('; ');
}

function renderBreadcrumbs({ breadcrumbs, title, wide }: Page): Markup {
  const steps = breadcrumbs.map(
    ([name, address]) => html`<li><a href="${address}">${name}</a></li>`,
  );
  if (steps.length === 0) return NOTHING;
  return html`<nav class="trail${wide === true ? ' wide' : ''}" aria-label="Breadcrumb">
    <ol>
      ${steps}
      <li aria-current="page">${title}</li>
    </ol>
  </nav>`;
}

/** Returns a page's complete HTML document and its Content Security Policy. */
export async function renderLayout(page: Page): Promise<{ text: string; policy: string }> {
  const { title, body, live, wide } = page;
  const script = await pageScript('serve');
  const attribute = live === null ? NOTHING : html`data-live="${live}"`;
  const text = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>${escapeText(title)} · linlab</title>
<style>${STYLE}</style>
</head>
<body>
${renderBreadcrumbs(page).html}
<p class="lost" id="lost" role="status" hidden>The server is not responding. This page may be out of date.</p>
<main class="serve${wide === true ? ' wide' : ''}" ${attribute.html} data-keyed>${body.html}</main>
<script>${script}</script>
</body>
</html>
`;
  return { text, policy: policyOf(script) };
}
