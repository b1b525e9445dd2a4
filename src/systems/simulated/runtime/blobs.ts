// Keeps `Blob` and `FormData` away from the real event loop and the real random numbers.

import process from 'node:process';
import { symbolOf } from './bindings.ts';
import { ORIGINAL, forEachName, patch } from './patch.ts';

/** A reader of a blob in memory calls back at once. The status 0 means the end. */
interface BlobReader {
  pull(done: (status: number, part?: ArrayBuffer) => void): void;
}

function nextPart(reader: BlobReader): Uint8Array | null {
  const last = { status: 1, part: new ArrayBuffer(0) };
  while (last.status > 0 && last.part.byteLength === 0)
    reader.pull((status, part = last.part) => Object.assign(last, { status, part }));
  return last.part.byteLength === 0 ? null : new Uint8Array(last.part);
}

/** Recent versions of Node.js would put a real immediate between two parts. */
function streamOf(blob: Blob): ReadableStream<Uint8Array> {
  const handle = Reflect.get(blob, symbolOf(blob, 'kHandle')) as { getReader(): BlobReader };
  const reader = handle.getReader();
  return new ReadableStream({
    type: 'bytes',
    pull(controller) {
      const part = nextPart(reader);
      if (part !== null) return controller.enqueue(part);
      controller.close();
      (controller.byobRequest as { respond(count: number): void } | null | undefined)?.respond(0);
    },
  });
}

export function replaceBlobs(): void {
  // Later versions draw a form's boundary, whose length is fixed, from a saved copy of `crypto.randomInt`.
  if (!process.version.startsWith('v20.'))
    patch(
      FormData.prototype,
      forEachName('append set', () => ({ world }) => {
        world.hasUnseededBytes = true;
        return ORIGINAL;
      }),
    );
  patch(Blob.prototype, {
    stream(this: Blob) {
      return streamOf(this);
    },
    textStream(this: Blob) {
      return streamOf(this).pipeThrough(new TextDecoderStream());
    },
  });
}
