/** Passwords of the embedded broker. They are derived, so they need not be stored twice. */
import { createHash, createHmac, timingSafeEqual } from 'node:crypto';

/** Derives a gateway's secret from the seed of its meter key; the key cannot be recovered from it. */
export function brokerSecret(meterSeed: Uint8Array): Uint8Array {
  return new Uint8Array(createHmac('sha256', meterSeed).update('wattmesh/mqtt/1').digest());
}

/** The password of a user (a meter's id, or `reader`) at the broker of a gateway, 64 hex digits. */
export function brokerPassword(secret: Uint8Array, user: string): string {
  return createHmac('sha256', secret).update(user).digest('hex');
}

/** The shortest beginning of a password that is accepted: 64 bits, which can only be guessed by logging in. */
export const SHORT_PASSWORD_CHARS = 16;

/** Constant-time comparison. Many devices cut a long password, so a long enough beginning counts. */
export function isPassword(given: Uint8Array, expected: string): boolean {
  const digest = (bytes: Uint8Array | string) => createHash('sha256').update(bytes).digest();
  return timingSafeEqual(
    digest(given),
    digest(expected.slice(0, Math.max(SHORT_PASSWORD_CHARS, given.length))),
  );
}

/** May subscribe to everything and publish nothing: for Home Assistant and other displays. */
export const READER = 'reader';
