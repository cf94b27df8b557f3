/** The flags of testnets and simulations, from the table of a run's options. */
import type { Argv, Options } from 'yargs';
import {
  checkRange,
  listOptions,
  type NamedOption,
  type RunOptions,
  spellFlag,
} from '../inputs/community/run-option-lists.ts';
import type { Taker } from '../inputs/community/run-options.ts';
import { usageError } from '../platform/util/usage-error.ts';
import { withDetailGroups } from './option-groups.ts';
import { checkSeed } from './options.ts';
import { printWarning } from './output.ts';

const FLAG_TYPES = {
  string: { type: 'string' },
  integer: { type: 'number' },
  number: { type: 'number' },
  boolean: { type: 'boolean' },
  list: { type: 'string', array: true, nargs: 1 },
  seed: { type: 'string', coerce: checkSeed },
} as const;

/** Releases refused these when they are empty or repeated, also where they have choices. */
export function isPriceFormat({ needs }: NamedOption): boolean {
  return needs === 'prices';
}

/** A flag without its heading and its ties to other flags. */
export function declareFlag(option: NamedOption): Options {
  const { type, describe, choices, mayBeBare } = option;
  const requireOneValue = (value: unknown) => {
    if (Array.isArray(value)) throw new Error(`--${spellFlag(option.name)} is given more than once`);
    if (value === '') throw new Error(`--${spellFlag(option.name)} needs a value`);
    return value;
  };

  return {
    ...FLAG_TYPES[type],
    describe,
    ...(choices && { choices }),
    ...('default' in option && { default: option.default }),
    ...(type !== 'boolean' && !mayBeBare && { requiresArg: true }),
    ...(isPriceFormat(option) && { coerce: requireOneValue }),
  };
}

/** Checks what yargs does not, and warns of a flag without effect. Throws USAGE. */
function checkFlag(option: NamedOption, args: Record<string, unknown>): void {
  const { name, type, needs, choices } = option;
  const flag = `--${spellFlag(name)}`;
  const value = args[name];

  if (value === undefined && name in args) printWarning(`${flag} has no effect without a value`);
  if (value === undefined || option.isCheckedOnUse) return;

  // Releases accepted a repeated choice.
  if (Array.isArray(value) && type !== 'list') {
    if (choices === undefined) throw usageError(`${flag} is given more than once`, 'give it once');
    args[name] = value.at(-1);
    printWarning(`${flag} is given more than once; using ${args[name]}`);
  }

  if (type === 'integer' || type === 'number') checkRange(name, value as number);
  // For yargs, `--no-market-only` counts as given.
  if (needs !== undefined && args[needs] === false)
    printWarning(`${flag} has no effect with --no-${spellFlag(needs)}`);
}

/** Adds the flags that a command takes. `headings` renames their groups in its help. */
export function withRunFlags<T, By extends Taker>(
  y: Argv<T>,
  taker: By,
  headings: Record<string, string> = {},
): Argv<T & RunOptions<By>> {
  const options = listOptions(taker);
  withDetailGroups(y, {});

  for (const option of options) {
    const { name, group, needs, conflicts } = option;
    y.option(spellFlag(name), {
      ...declareFlag(option),
      ...(group && { group: `${headings[group] ?? group}:` }),
      ...(needs && { implies: spellFlag(needs) }),
      ...(conflicts && { conflicts: conflicts.map(spellFlag) }),
    });
  }

  return y.middleware((args) => {
    for (const option of options) checkFlag(option, args);
  }) as Argv<T & RunOptions<By>>;
}
