// HTML templates with automatic escaping. Every interpolated value is escaped unless it is already
// `Markup`.

export interface Markup {
  readonly html: string;
}

type Content = string | number | Markup | readonly Content[];

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

export function escapeText(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ENTITIES[character] ?? '');
}

function contentHtml(content: Content): string {
  if (typeof content === 'string') return escapeText(content);
  if (typeof content === 'number') return String(content);
  if ('html' in content) return content.html;
  return content.map(contentHtml).join('');
}

/** The tag function for HTML templates. Attribute values must be enclosed in double quotes. */
export function html(parts: TemplateStringsArray, ...contents: readonly Content[]): Markup {
  const filled = unindent(parts).map((part, index) => {
    const content = contents[index];
    return content === undefined ? part : part + contentHtml(content);
  });
  return { html: filled.join('') };
}

const unindented = new WeakMap<TemplateStringsArray, readonly string[]>();

/** Strips the source code's indentation to keep the page small. */
function unindent(template: TemplateStringsArray): readonly string[] {
  let parts = unindented.get(template);
  if (parts === undefined) {
    parts = template.map((part) => part.replace(/\n\s+/g, '\n'));
    unindented.set(template, parts);
  }
  return parts;
}

export const NOTHING: Markup = { html: '' };

/** Renders text with Markdown's code spans. Double backticks enclose code that has a backtick. */
export function withCode(text: string): Markup {
  const parts: (string | undefined)[] = text.split(/`` (.+?) ``|`([^`]+)`/);
  return html`${parts.map((part = '', nth) => (nth % 3 === 0 || part === '' ? part : html`<code>${part}</code>`))}`;
}
