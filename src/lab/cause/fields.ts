// Reads the fields of a message or a file write that contains JSON, which may be cut off or nested in a string.

export interface Field {
  /** The names from the outermost object to the value, such as `entries.term`. */
  readonly path: string;
  /** The value, as JSON. */
  readonly value: string;
  readonly isInList: boolean;
}

/** A string with the colon that makes it a name, a list of scalars, a bracket or a literal. */
const TOKEN = /"((?:[^"\\]|\\.)*)"?(\s*:)?|\[[^[\]{}]*\]|\{\}|[[\]{}]|[\w.+-]+/g;

const JSON_START = /\[?\{\s*"/;

/** Returns the text before the JSON, such as a file name. */
export const envelopeOf = (text: string): string => text.slice(0, text.search(JSON_START));

export function fieldsOf(text: string, outer: readonly string[] = []): Field[] {
  const start = text.search(JSON_START);
  if (start < 0) return [];
  const fields: Field[] = [];
  const open: { readonly name: string; readonly isList: boolean }[] = [];
  let name = '';
  for (const [token, content, colon] of text.slice(start).matchAll(TOKEN)) {
    if (colon !== undefined) {
      name = content ?? '';
      continue;
    }
    if (token === '{' || token === '[') open.push({ name, isList: token === '[' });
    else if (token === '}' || token === ']') open.pop();
    else if (open.length > 0) {
      const path = [...outer, ...open.map((each) => each.name), name].filter(Boolean);
      const nested = fieldsOf(content?.replace(/\\(.)/g, '$1') ?? '', path);
      const isInList = open.some(({ isList }) => isList);
      fields.push(
        ...(nested.length > 0 ? nested : [{ path: path.join('.'), value: token, isInList }]),
      );
    }
    name = '';
  }
  return fields;
}

/** A word or a flag tells kinds of messages apart, but a number or an ID does not. */
export const isTag = ({ value, isInList }: Field): boolean =>
  !isInList && /^(?:true|false|"[a-z][a-z_./-]+")$/i.test(value);
