// Summarizes the bytes of a message for the report.

const EXCERPT_BYTES = 400;

const HTTP_REQUEST = /^([A-Z]+ \S+) HTTP\/1\.\d\r\n/;
const HTTP_RESPONSE = /^HTTP\/1\.\d (\d+)/;
const TYPE_FIELD = /"(?:type|kind|method|op|cmd)"\s*:\s*"([\w .:/-]{1,40})"/;

/** Returns a short name, such as `POST /append` or the `type` of a JSON message, and an excerpt. */
export function describeMessage(
  parts: readonly Buffer[],
  protocol: string,
): readonly [string, string] {
  const text = parts.map((part) => part.toString('utf8', 0, 2 * EXCERPT_BYTES)).join(' ');
  const httpType = HTTP_REQUEST.exec(text)?.[1] ?? HTTP_RESPONSE.exec(text)?.[0];
  const body = httpType === undefined ? text : text.replace(/^[^]*?\r\n\r\n/, '');
  const excerpt = body
    .replace(/[\p{Cc}\uFFFD]+/gu, ' ')
    .trim()
    .slice(0, EXCERPT_BYTES);
  if (httpType !== undefined) return [httpType.replace(/\/1\.\d/, '').slice(0, 60), excerpt];
  const isBinary = (text.match(/[\p{Cc}\uFFFD]/gu)?.length ?? 0) > text.length / 4;
  const bytes = parts.reduce((sum, { length }) => sum + length, 0);
  return [TYPE_FIELD.exec(text)?.[1] ?? protocol, isBinary ? `${String(bytes)} bytes` : excerpt];
}
