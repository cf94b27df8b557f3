import { describe, expect, it } from 'vitest';
import { fromHex, toHex } from '../../platform/util/bytes.ts';
import { decryptSecret, encryptSecret, Keystore, passwordBytes } from './keystore.ts';

/** Test cases of ERC-2335: password, secret, salt and iv are the same in both. */
const PASSWORD = '𝔱𝔢𝔰𝔱𝔭𝔞𝔰𝔰𝔴𝔬𝔯𝔡🔑';
const SECRET = '000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f';
const salt = 'd4e56740f876aef8c010b86a40d5f56745a118d0906a34e69aec8c0db1cb8fa3';
const iv = '264daa3f303d7259501c93d997d84fe6';
const VECTORS = [
  {
    kdf: 'scrypt',
    checksum: 'd2217fe5f3e9a1e34581ef8a78f7c9928e436d36dacc5e846690a5581e8ea484',
    cipher: '06ae90d55fe0a6e9c5c3bc5b170827b2e5cce3929ed3f116c2811e6366dfe20f',
  },
  {
    kdf: 'pbkdf2',
    checksum: '8a9f5d9912ed7e75ea794bc5a89bca5f193721d30868ade6f73043c6ea6febf1',
    cipher: 'cee03fde2af33149775b7223e7845e4fb2c8ae1792e5f99fe9ecf474cc8c16ad',
  },
] as const;

const options = { description: 'a test', publicKey: 'aa' };

describe('a keystore', () => {
  it.each(VECTORS)(
    'produces the published bytes with $kdf, and recovers the secret',
    ({ kdf, checksum, cipher }) => {
      const keystore = encryptSecret(fromHex(SECRET)!, PASSWORD, { ...options, kdf, salt, iv });
      expect(keystore.crypto.checksum.message).toBe(checksum);
      expect(keystore.crypto.cipher.message).toBe(cipher);
      expect(Keystore.parse(JSON.parse(JSON.stringify(keystore)))).toEqual(keystore);
    },
  );

  it('strips control characters from a password, and encodes it as UTF-8', () => {
    expect(toHex(passwordBytes(PASSWORD))).toBe('7465737470617373776f7264f09f9491');
    expect(toHex(passwordBytes('a b\u0000\u001f\u007f\u0080\u009f\u00a0c\r\n'))).toBe('6120622063');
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
    expect(toHex(decryptSecret(keystore, 'right\n')!)).toBe(SECRET);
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
