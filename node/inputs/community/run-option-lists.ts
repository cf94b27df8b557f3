/** The types, lists and range checks that follow from the table of a run's options. */
import { usageError } from '../../platform/util/usage-error.ts';
import { type OptionValues, RUN_OPTIONS, type RunOption, type Taker } from './run-options.ts';

type Table = typeof RUN_OPTIONS;
export type OptionName = keyof Table;

/** The type of an option's value: one of its `choices`, or else what its `type` names. */
type ValueOf<Row extends RunOption> = Row extends { choices: readonly (infer Choice)[] }
  ? Choice
  : OptionValues[Row['type']];
/** An object in which each of these options may be set. */
type Values<Names extends OptionName> = { [Name in Names]?: ValueOf<Table[Name]> | undefined };

/** The names of the options whose row in the table has these fields. */
type NamesWith<Fields> = { [Name in OptionName]: Table[Name] extends Fields ? Name : never }[OptionName];
/** The names of the options that a command or function takes. */
type NamesTakenBy<By extends Taker> = {
  [Name in OptionName]: By extends Table[Name]['takenBy'][number] ? Name : never;
}[OptionName];

/** The options that a command or function takes. */
export type RunOptions<By extends Taker> = Values<NamesTakenBy<By>>;
/** The options that a testnet's manifest stores unchanged, under their own names. */
export type StoredOptions = Values<Exclude<NamesTakenBy<'testnet folder'>, NamesWith<{ stored: string }>>>;
/**
 * The names of the options that a manifest stores in another form, such as `prosumers`, which becomes a list of nodes.
 * The options that describe a price file are left out, because they are stored as part of `prices`.
 */
export type DerivedName = Exclude<NamesWith<{ stored: 'derived' }>, NamesWith<{ needs: 'prices' }>>;

export interface NamedOption extends RunOption {
  readonly name: OptionName;
}

/** The options that a command or function takes, as they apply to it. */
export function listOptions(taker: Taker): NamedOption[] {
  const options = (Object.entries(RUN_OPTIONS) as [OptionName, RunOption][])
    .filter(([, { takenBy }]) => takenBy.includes(taker))
    .map(([name, option]) => ({ name, ...option, ...(taker.startsWith('simulate') && option.inStudies) }));

  // `simulate compare` is always market-only, and so has no such option.
  const isTaken = (other: string | undefined) => options.some(({ name }) => name === other);
  return options.map(({ needs, ...option }) => (isTaken(needs) ? { ...option, needs: needs! } : option));
}

export const STORED_OPTIONS = listOptions('testnet folder').filter(({ stored }) => stored === undefined);

/** `warmUpDays` gives `warm-up-days`. */
export function spellFlag(name: string): string {
  return name.replace(/[A-Z]/g, '-$&').toLowerCase();
}

function pickGiven(source: object, options: readonly NamedOption[]): object {
  const isPicked = ([key, value]: [string, unknown]) =>
    value !== undefined && options.some(({ name }) => name === key);
  return Object.fromEntries(Object.entries(source).filter(isPicked));
}

/** The options that are set in a larger object, such as a parsed command line. */
export function pickOptions<By extends Taker>(source: RunOptions<By>, taker: By): RunOptions<By> {
  return pickGiven(source, listOptions(taker));
}

export function pickStoredOptions(source: StoredOptions): StoredOptions {
  return pickGiven(source, STORED_OPTIONS);
}

/** Throws USAGE unless a numeric option is absent or within its range. */
export function checkRange(name: OptionName, value: number | undefined): void {
  const { type, min = -Infinity, max = Infinity }: RunOption = RUN_OPTIONS[name];
  const isWhole = type === 'integer';
  if (value === undefined || (value >= min && value <= max && (!isWhole || Number.isInteger(value)))) return;

  const range = max === Infinity ? `of at least ${min}` : `from ${min} to ${max}`;
  throw usageError(
    `invalid --${spellFlag(name)} ${value}`,
    `use a ${isWhole ? 'whole ' : ''}number ${range}`,
  );
}
