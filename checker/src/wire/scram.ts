import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';

/**
 * Implements SCRAM-SHA-256 without channel binding (RFC 5802 and RFC 7677). `send` resolves to the
 * server's next message. Rejects unless the server proves that it knows the password too.
 */
export async function authenticateWithScram(
  user: string,
  password: string,
  send: (text: string, isFirst: boolean) => Promise<string>,
): Promise<void> {
  const hmac = (key: Buffer, text: string): Buffer =>
    createHmac('sha256', key).update(text).digest();
  const name = user.replaceAll('=', '=3D').replaceAll(',', '=2C');
  const ownNonce = randomBytes(18).toString('base64');
  const first = `n=${name},r=${ownNonce}`;
  const challenge = await send(`n,,${first}`, true);
  const [nonce = '', salt = '', rounds] = challenge.split(',').map((field) => field.slice(2));
  if (!nonce.startsWith(ownNonce)) throw new Error('the server sent a wrong SCRAM nonce');
  const salted = pbkdf2Sync(
    password.normalize('NFKC'),
    Buffer.from(salt, 'base64'),
    Number(rounds),
    32,
    'sha256',
  );
  const key = hmac(salted, 'Client Key');
  const final = `c=biws,r=${nonce}`;
  const stored = createHash('sha256').update(key).digest();
  const exchange = `${first},${challenge},${final}`;
  const signature = hmac(stored, exchange);
  const proof = Buffer.from(key.map((byte, index) => byte ^ (signature[index] ?? 0)));
  const [verifier] = (await send(`${final},p=${proof.toString('base64')}`, false)).split(',');
  if (verifier !== `v=${hmac(hmac(salted, 'Server Key'), exchange).toString('base64')}`)
    throw new Error('the server sent a wrong SCRAM signature, so it does not know the password');
}
