import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const CARRIER_TIMEOUT_MS = 1000;

/** Serves JSON. A handler receives the ID in the path and the body, and returns nothing for 404. */
export function serve(routes) {
  const handlers = { 'GET /health': () => ({ ok: true }), ...routes };
  createServer(async (request, response) => {
    const [, collection, id, action] = request.url.split('/');
    const path = [collection, id && ':id', action].filter(Boolean).join('/');
    try {
      const body = JSON.parse((await text(request)) || '{}');
      const result = await handlers[`${request.method} /${path}`]?.(id, body);
      response.writeHead(result ? 200 : 404).end(JSON.stringify(result ?? null));
    } catch (error) {
      response.writeHead(503).end(JSON.stringify({ error: error.message }));
    }
  }).listen(Number(process.env.PORT));
}

export async function callCarrier(method, path, body) {
  const response = await fetch(process.env.CARRIER_URL + path, {
    method,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(CARRIER_TIMEOUT_MS),
  });
  const content = await response.text();
  if (!response.ok) throw new Error(`The carrier returned ${response.status}: ${content}`);
  return JSON.parse(content);
}
