// Markdown building blocks. Each returns an empty string when it has no content.

export const code = (text: string): string => text && `\`${text}\``;

export const codeBlock = (language: string, text: string): string =>
  text && `\`\`\`${language}\n${text}\n\`\`\``;

export const paragraphs = (...blocks: readonly string[]): string =>
  blocks.filter((block) => block !== '').join('\n\n');

export const section = (heading: string, ...blocks: readonly string[]): string =>
  paragraphs(...blocks) && paragraphs(heading, ...blocks);

const cell = (text: string): string =>
  text.replaceAll(/\s+/g, ' ').replaceAll(/\\?\|/g, '\\|').trim();

/** Formats a table, and omits the columns that are empty in every row. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  const isUsed = header.map((_, column) => rows.some((row) => row[column]));
  return [header, header.map(() => '---'), ...rows]
    .map(
      (row) =>
        `| ${row
          .filter((_, column) => isUsed[column])
          .map(cell)
          .join(' | ')} |`,
    )
    .join('\n');
}
