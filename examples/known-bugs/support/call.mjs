/** Sends a request to a server of serve.mjs. Without a body, the request is a read. */
export async function call({ url, signal }, key, body) {
  const method = body === undefined ? 'GET' : 'PUT';
  const response = await fetch(`${url}/${key}`, { method, body, signal });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
