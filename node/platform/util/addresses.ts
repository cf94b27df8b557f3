/**
 * Whether an address may contain credentials, which are not allowed because addresses are displayed and logged. Any @
 * counts, since a password may contain the delimiter that would otherwise end it.
 */
export function holdsUser(address: string): boolean {
  return address.includes('@');
}
