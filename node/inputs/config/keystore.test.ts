import { describe, expect, it } from 'vitest';
import { fromHex } from '../../platform/util/bytes.ts';
import { decryptSecret, encryptSecret, Keystore, passwordBytes } from './keystore.ts';
import { iv, options, PASSWORD, SECRET, salt } from './testing/keystore-inputs.ts';

describe('a keystore', () => {
  it('strips control characters from a password, and encodes it as UTF-8', () => {
    expect(passwordBytes(PASSWORD).toHex()).toBe('7465737470617373776f7264f09f9491');
    expect(passwordBytes('a b\u0000\u001f\u007f\u0080\u009f\u00a0c\r\n').toHex()).toBe('6120622063');
  });

  it('opens only with the right password, and not once a byte has changed', () => {
    const keystore = encryptSecret(fromHex(SECRET)!, 'right', { ...options, kdf: 'pbkdf2' });
    expect(decryptSecret(keystore, 'wrong')).toBeNull();
    const { cipher } = keystore.crypto;
    const first = cipher.message.startsWith('0') ? '1' : '0';
    const changed = structuredClone(keystore);
    changed.crypto.cipher.message = first + cipher.message.slice(1);
    expect(decryptSecret(changed, 'right')).toBeNull();
    // A file's trailing newline is not part of the password.
    expect(decryptSecret(keystore, 'right\n')!.toHex()).toBe(SECRET);
  });

  it('never uses a salt or an iv twice', () => {
    const made = [1, 2].map(() => encryptSecret(fromHex(SECRET)!, 'right', { ...options, kdf: 'pbkdf2' }));
    const [one, other] = made.map(({ crypto }) => [crypto.kdf.params.salt, crypto.cipher.params.iv]);
    expect(one![0]).not.toBe(other![0]);
    expect(one![1]).not.toBe(other![1]);
  });

  it.each([
    ['n', 2 ** 21],
    ['n', 3],
    ['r', 17],
    ['p', 0],
    ['dklen', 64],
  ])('is refused if it specifies %s = %d', (name, value) => {
    const params = { dklen: 32, n: 2 ** 18, p: 1, r: 8, salt };
    const keystore = {
      crypto: {
        kdf: { function: 'scrypt', params, message: '' },
        checksum: { function: 'sha256', params: {}, message: SECRET },
        cipher: { function: 'aes-128-ctr', params: { iv }, message: SECRET },
      },
      path: '',
      uuid: '1d85ae20-35c5-4611-98e8-aa14a633906f',
      version: 4,
    };
    expect(Keystore.safeParse(keystore).success).toBe(true);
    Object.assign(params, { [name]: value });
    expect(Keystore.safeParse(keystore).success).toBe(false);
  });
});
