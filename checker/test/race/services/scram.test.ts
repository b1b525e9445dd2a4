import { createHmac, pbkdf2Sync } from 'node:crypto';
import { expect, it } from 'vitest';
import { authenticateWithScram } from '../../../src/wire/scram.ts';

/** Logs in to a server that accepts any proof. `alter` changes each of the server's messages. */
function logIn(serverPassword: string, alter = (text: string): string => text): Promise<void> {
  const exchange: string[] = [];
  return authenticateWithScram('app', 'pencil', async (text, isFirst) => {
    if (isFirst) {
      const challenge = alter(`r=${text.split('r=')[1]}more,s=${btoa('salt')},i=1`);
      exchange.push(text.slice('n,,'.length), challenge);
      return challenge;
    }
    exchange.push(text.replace(/,p=.*/, ''));
    const salted = pbkdf2Sync(serverPassword, 'salt', 1, 32, 'sha256');
    const key = createHmac('sha256', salted).update('Server Key').digest();
    return alter(`v=${createHmac('sha256', key).update(exchange.join()).digest('base64')}`);
  });
}

it('SCRAM accepts a server that knows the password', () =>
  expect(logIn('pencil')).resolves.toBeUndefined());

it('SCRAM rejects a server that knows another password', () =>
  expect(logIn('crayon')).rejects.toThrow('wrong SCRAM signature'));

it('SCRAM rejects a server that sends no signature', () =>
  expect(logIn('pencil', (text) => text.replace(/^v=.*/, ''))).rejects.toThrow('SCRAM signature'));

it("SCRAM rejects a server that does not repeat the client's nonce", () =>
  expect(logIn('pencil', (text) => text.replace(/^r=/, 'r=#'))).rejects.toThrow('SCRAM nonce'));
