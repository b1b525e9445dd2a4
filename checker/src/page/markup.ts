/** Encodes text and data for safe embedding in HTML. */

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => ENTITIES[character] ?? character);
}

/** Serializes a value as deflate-compressed JSON in base64, for embedding in a script element. */
export async function compressToBase64(value: unknown): Promise<string> {
  const text = new Blob([JSON.stringify(value)]);
  const stream = text.stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  let characters = '';
  for (let offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
    characters += String.fromCharCode(...bytes.subarray(offset, offset + CHUNK_BYTES));
  }
  return btoa(characters);
}

/** The number of bytes passed to each `String.fromCharCode` call. */
const CHUNK_BYTES = 1 << 13;

export function renderNotes(notes: readonly string[]): string {
  return notes.map((text) => `<p class="soft">${escapeHtml(text.trim())}</p>`).join('');
}
