/** For tests that depend on the operating system. A test that is skipped says in its title what it needs. */

export const IS_WINDOWS = process.platform === 'win32';

/** The permission bits of a secret file. Windows has none, and reports every writable file as 0o666. */
export const SECRET_MODE = IS_WINDOWS ? 0o666 : 0o600;
