/** Password-encrypted secrets in the JSON format of ERC-2335 (version 4). */
import {
  createCipheriv,
  createDecipheriv,
  createHash,
  pbkdf2Sync,
  randomBytes,
  randomUUID,
  scryptSync,
  timingSafeEqual,
} from 'node:crypto';
import * as z from 'zod';

const hex = (bytes?: number) =>
  z.string().regex(bytes === undefined ? /^(?:[0-9a-f]{2})+$/ : new RegExp(`^[0-9a-f]{${bytes * 2}}$`));

/** The bounds stop an untrusted file from demanding hours of work or gigabytes of memory. */
const KdfModule = z.discriminatedUnion('function', [
  z.object({
    function: z.literal('scrypt'),
    params: z.object({
      dklen: z.literal(32),
      n: z
        .int()
        .min(2)
        .max(2 ** 20)
        .refine((n) => (n & (n - 1)) === 0, { message: 'expected a power of two' }),
      p: z.int().min(1).max(16),
      r: z.int().min(1).max(16),
      salt: hex(),
    }),
    message: z.literal(''),
  }),
  z.object({
    function: z.literal('pbkdf2'),
    params: z.object({
      dklen: z.literal(32),
      c: z.int().min(1).max(10_000_000),
      prf: z.literal('hmac-sha256'),
      salt: hex(),
    }),
    message: z.literal(''),
  }),
]);
type KdfModule = z.infer<typeof KdfModule>;

/** Key derivation functions; pbkdf2 is for computers without 256 MB to spare. */
export const KDFS = ['scrypt', 'pbkdf2'] as const;
export type Kdf = (typeof KDFS)[number];

export const Keystore = z.object({
  crypto: z.object({
    kdf: KdfModule,
    checksum: z.object({ function: z.literal('sha256'), params: z.object({}), message: hex(32) }),
    cipher: z.object({
      function: z.literal('aes-128-ctr'),
      params: z.object({ iv: hex(16) }),
      message: hex(),
    }),
  }),
  description: z.string().optional(),
  pubkey: z.string().optional(),
  path: z.string(),
  uuid: z.string(),
  version: z.literal(4),
});
export type Keystore = z.infer<typeof Keystore>;

/** The standard's recommended parameters: about a second and 256 MB. */
const SCRYPT = { n: 2 ** 18, p: 1, r: 8 } as const;

export interface EncryptOptions {
  description: string;
  /** Hex; empty where the secret is more than one key. */
  publicKey: string;
  /** Salt and IV are random by default. */
  salt?: string;
  iv?: string;
  kdf?: Kdf;
}

/** The bytes of a password: NFKD, without control characters, UTF-8. */
export function passwordBytes(password: string): Buffer {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these are the ones to strip.
  return Buffer.from(password.normalize('NFKD').replace(/[\u0000-\u001f\u007f-\u009f]/g, ''), 'utf8');
}

function derive(password: string, kdf: KdfModule): Buffer {
  const secret = passwordBytes(password);
  const salt = Buffer.from(kdf.params.salt, 'hex');
  if (kdf.function === 'pbkdf2') return pbkdf2Sync(secret, salt, kdf.params.c, kdf.params.dklen, 'sha256');
  const { n, r, p, dklen } = kdf.params;
  // scrypt needs 128 N r bytes, plus some for p.
  return scryptSync(secret, salt, dklen, { N: n, r, p, maxmem: 128 * r * (n + p + 2) });
}

/** SHA-256 of the derived key's second half and the ciphertext; detects a wrong password before decryption. */
function checksumOf(key: Buffer, ciphertext: Uint8Array): Buffer {
  return createHash('sha256').update(key.subarray(16, 32)).update(ciphertext).digest();
}

export function encryptSecret(secret: Uint8Array, password: string, options: EncryptOptions): Keystore {
  const salt = options.salt ?? randomBytes(32).toHex();
  const iv = options.iv ?? randomBytes(16).toHex();
  const kdf: KdfModule =
    options.kdf === 'pbkdf2'
      ? {
          function: 'pbkdf2',
          params: { dklen: 32, c: 262_144, prf: 'hmac-sha256', salt },
          message: '',
        }
      : { function: 'scrypt', params: { dklen: 32, ...SCRYPT, salt }, message: '' };
  const key = derive(password, kdf);
  const cipher = createCipheriv('aes-128-ctr', key.subarray(0, 16), Buffer.from(iv, 'hex'));
  const ciphertext = Buffer.concat([cipher.update(secret), cipher.final()]);
  return {
    crypto: {
      kdf,
      checksum: { function: 'sha256', params: {}, message: checksumOf(key, ciphertext).toHex() },
      cipher: { function: 'aes-128-ctr', params: { iv }, message: ciphertext.toHex() },
    },
    description: options.description,
    pubkey: options.publicKey,
    path: '',
    uuid: randomUUID(),
    version: 4,
  };
}

/** Returns null if the password is wrong or the file was modified. */
export function decryptSecret({ crypto }: Keystore, password: string): Uint8Array | null {
  const key = derive(password, crypto.kdf);
  const ciphertext = Buffer.from(crypto.cipher.message, 'hex');
  if (!timingSafeEqual(checksumOf(key, ciphertext), Buffer.from(crypto.checksum.message, 'hex'))) return null;
  const decipher = createDecipheriv(
    'aes-128-ctr',
    key.subarray(0, 16),
    Buffer.from(crypto.cipher.params.iv, 'hex'),
  );
  return new Uint8Array(Buffer.concat([decipher.update(ciphertext), decipher.final()]));
}
