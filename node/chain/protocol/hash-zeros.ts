/** The easiest proof-of-work target whose hashes all start with this many zeros in hex. */
export const targetWithZeros = (zeros: number): bigint => 16n ** BigInt(64 - zeros) - 1n;
