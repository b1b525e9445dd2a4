// Wraps a report in a self-contained HTML document. Its Content Security Policy allows only the
// embedded script and style sheet.

import { createHash } from 'node:crypto';
import { pageScript } from './bundle.ts';
import type { Markup } from './markup.ts';
import { escapeText } from './markup.ts';
import { PAGE_STYLE } from './styles/sheet.ts';

/** SVG fill patterns, defined once and shared by all timelines on the page. */
const PATTERNS = `<svg class="patterns" width="0" height="0" aria-hidden="true"><defs>
<pattern id="hatch-down" width="7" height="7" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><rect class="hatch-ground" width="7" height="7"/><rect class="hatch-line" width="3" height="7"/></pattern>
<pattern id="hatch-paused" width="9" height="9" patternUnits="userSpaceOnUse"><rect class="hatch-ground" width="9" height="9"/><rect class="hatch-line" x="1" width="2" height="9"/><rect class="hatch-line" x="5" width="2" height="9"/></pattern>
<pattern id="hatch-fold" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(60)"><rect class="fold-line" width="1.2" height="6"/></pattern>
</defs></svg>`;

export const hashSource = (text: string): string =>
  `'sha256-${createHash('sha256').update(text, 'utf8').digest('base64')}'`;

function contentSecurityPolicy(script: string): string {
  return [
    "default-src 'none'",
    `script-src ${hashSource(script)}`,
    `style-src ${hashSource(PAGE_STYLE)}`,
    // The page uses data URLs to export its diagrams as images.
    'img-src data:',
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
}

/** Returns a complete HTML document with the report's style sheet and script inlined. */
export async function renderDocument(title: string, body: Markup): Promise<string> {
  const script = await pageScript('report');
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${contentSecurityPolicy(script)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta name="generator" content="linlab">
<title>${escapeText(title)}</title>
<style>${PAGE_STYLE}</style>
</head>
<body>
${PATTERNS}
${body.html}
<script>${script}</script>
</body>
</html>
`;
}
