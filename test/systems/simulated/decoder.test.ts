import { expect, it } from 'vitest';
import { Decoder } from '../../../src/systems/simulated/decoder.ts';
import { describeMessage } from '../../../src/systems/simulated/net/describe-message.ts';

const bytes = (text: string) => Buffer.from(text, 'latin1');

function decoderWith(describers = {}) {
  const decoder = new Decoder(describers);
  decoder.history = ['1.', '21.', 'seat-4'].map((value) => ({
    input: { kind: 'put', key: 'x', value },
  }));
  return decoder;
}

it.each([
  ['text', 'SET x 1.\r\n', 'SET x 1.'],
  ['letters in binary data', '\0GLLwb\x01x\xffLLwi', '13 bytes'],
  ['a value in binary data', '\0\x03term\x0221.\0', '11 bytes with "21."'],
  ['a chosen value in binary data', '\0Aseat-4B', '9 bytes with "seat-4"'],
  ['JSON after a length and before a checksum', '\0\0\0G{"term":2}q\x81\0', '{"term":2}'],
  ['a binary body of a request', 'POST /rpc HTTP/1.1\r\n\r\n\0vote\x021.', '8 bytes with "1."'],
])('a message shows no stray letters for %s', (_, data, excerpt) => {
  expect(describeMessage([bytes(data)], 'TCP', decoderWith())[1]).toBe(excerpt);
});

it("the first word of the definition's description names a message", () => {
  const decoder = decoderWith({
    describeMessage: (data: Buffer) => (data.length > 1 ? `vote term=${data[1]}` : null),
  });
  expect(describeMessage([bytes('\0'), bytes('\0\x07')], 'ZeroMQ', decoder)).toEqual([
    'vote',
    'term=7',
  ]);
});

it('a description that throws or changes its data has no effect', () => {
  const describe = (data: Buffer) => data.fill(0).readUInt32BE(100);
  const data = bytes('\0\x021.');
  const decoder = decoderWith({ describeMessage: describe, describeRecord: describe });
  expect(describeMessage([data], 'TCP', decoder)).toEqual(['TCP', '4 bytes with "1."']);
  expect(decoder.describeRecord(data, 'log')).toBe('4 bytes with "1."');
});
