/** `bytes.toHex()` for code that browsers load too. Older ones lack it, so the dashboard's build replaces this file. */
export const toHex = (bytes: Uint8Array): string => bytes.toHex();
