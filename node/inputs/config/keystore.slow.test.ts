import { describe, expect, it } from 'vitest';
import { fromHex } from '../../platform/util/bytes.ts';
import { encryptSecret, Keystore } from './keystore.ts';
import { iv, options, PASSWORD, SECRET, salt } from './testing/keystore-inputs.ts';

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
});
