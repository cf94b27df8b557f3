/** Options that name a block. */
import { type NamedHeight, parseHeight } from '../daemon/rpc/block-names.ts';
import { usageError } from '../platform/util/usage-error.ts';

/** An option that takes a height, `latest` or `final`. `string` keeps yargs from reading the words as NaN. */
export function heightOption(flag: string, describe: string) {
  const coerce = (given: unknown): NamedHeight => {
    const height = parseHeight(String(given));
    if (height !== null) return height;
    throw usageError(`invalid --${flag} "${given}"`, 'use a block height, "latest" or "final"');
  };
  return { type: 'number', string: true, coerce, describe } as const;
}
