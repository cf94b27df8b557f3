/** Options for exact amounts of money and energy. */

/** Parses a decimal number of 0 or more into units of 10^-decimals. */
function scaled(flag: string, value: unknown, decimals: number): bigint {
  if (Array.isArray(value)) throw new Error(`--${flag} is given more than once`);
  const [, whole, fraction = ''] = /^(\d{1,10})(?:\.(\d+))?$/.exec(String(value)) ?? [];
  if (whole === undefined || /[1-9]/.test(fraction.slice(decimals))) {
    throw new Error(
      `--${flag} must be a number of 0 or more with up to ${decimals} decimals, such as 1250.5, not "${value}"`,
    );
  }
  return BigInt(whole + fraction.slice(0, decimals).padEnd(decimals, '0'));
}

/** Takes kWh and yields Wh. */
export function kwhOption(flag: string, describe: string) {
  return {
    type: 'string',
    demandOption: true,
    describe,
    coerce: (value: unknown) => Number(scaled(flag, value, 3)),
  } as const;
}

/** Takes an amount in whole cents, such as 12.50, and yields nanoEUR as RPC expects them. */
export function moneyOption(flag: string, describe: string) {
  return {
    type: 'string',
    describe,
    coerce: (value: unknown) => String(scaled(flag, value, 2) * 10n ** 7n),
  } as const;
}
