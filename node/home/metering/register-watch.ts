/** Compares a device's registers with the other fields of its messages, to find energy that is not counted. Pure. */
import { HOUR_MS, QUARTER_MS } from '../../platform/util/time.ts';
import { isCounted, withoutParts } from './inputs.ts';
import type { Telemetry } from './mappings.ts';
import type { MeterSource } from './meter-source.ts';
import type { Reading } from './reading.ts';
import type { RegisterState } from './registers.ts';
import type { SetupProblem } from './setup-problems.ts';

/** Some registers move only by whole kWh, or once an hour. */
const MIN_COMPARED_WH = 1100;
const MIN_COMPARED_MS = HOUR_MS;
/** Samples of power miss what happens between them, so only a large difference counts. */
const MAX_FACTOR = 4;
/** Messages before an invalid register or a rising key is more than chance. */
const MIN_MESSAGES = 5;
const MAX_KEYS = 200;
const MAX_NAMED_KEYS = 6;
const NO_ENERGY = /time|date|seen|elapsed|seq|(?:^|\.)(?:ts?|up|id)$|_ts$/i;

/** The energy that the power implies, at least and at most, and what the registers counted meanwhile. */
const EMPTY_WINDOW = { ms: 0, leastWh: 0, mostWh: 0, countedWh: 0 };

const sumRegisters = (reading: Reading | null): number => (reading ? reading.importWh + reading.exportWh : 0);

function listNumbers(json: unknown, path: readonly string[] = []): [path: string, value: number][] {
  if (typeof json === 'number' || (typeof json === 'string' && Number(json)))
    return [[path.join('.'), Number(json)]];
  if (typeof json !== 'object' || json === null || path.length > 3) return [];
  return Object.entries(json).flatMap(([key, child]) => listNumbers(child, [...path, key]));
}

/** Keeps its findings in memory: after a restart they take as long to appear as at first. */
export class RegisterWatch {
  readonly #meter: MeterSource;
  #last: { readonly reading: Reading; readonly atMs: number } | null = null;
  #window = { ...EMPTY_WINDOW };
  #mismatch: typeof EMPTY_WINDOW | null = null;
  /** By channel, the run of messages in which a counted register was invalid. */
  readonly #invalid = new Map<string, { path: string; count: number }>();
  /** The numbers in the messages since the registers last moved. One that has fallen has NaN rises. */
  readonly #keys = new Map<string, { value: number; rises: number }>();

  constructor(meter: MeterSource) {
    this.#meter = meter;
  }

  /** Takes a message after it was counted: `head` is the newest reading. `atMs` is real time. */
  observe(telemetry: Telemetry, head: Reading | null, state: RegisterState | undefined, atMs: number): void {
    if (sumRegisters(head) !== sumRegisters(this.#last?.reading ?? null)) this.#keys.clear();
    else this.#trackKeys(telemetry.json);

    this.#trackInvalid(telemetry, state);
    if (head !== null && head !== this.#last?.reading) this.#comparePower(head, atMs);
  }

  /** The most specific finding, if any. */
  findProblems(): SetupProblem[] {
    const problem = (text: string, remedy: string): SetupProblem[] => [
      { code: 'METER_REGISTER', message: `meter ${this.#meter.meterId} ${text}`, remedy },
    ];

    const invalid = [...this.#invalid.values()].find(({ count }) => count >= MIN_MESSAGES);
    if (invalid !== undefined) {
      const text = `keeps sending a negative or invalid "${invalid.path}", so that energy is not counted`;
      return problem(text, "reset the device's energy counters, or update its firmware");
    }

    const rising = [...this.#keys].filter(([, { rises }]) => rises >= MIN_MESSAGES).slice(0, MAX_NAMED_KEYS);
    const countsNothing = sumRegisters(this.#last?.reading ?? null) === 0 || this.#mismatch?.countedWh === 0;
    if (rising.length > 0 && countsNothing) {
      return problem(
        `counts no energy, but these unused values rise: ${rising.map(([path]) => JSON.stringify(path)).join(', ')}`,
        'name those that are its registers in a mapping in metering.meters (--mapping of inspect telemetry)',
      );
    }

    if (this.#mismatch === null) return [];
    const { leastWh, mostWh, countedWh } = this.#mismatch;
    return problem(
      `counted ${countedWh} Wh while its power added up to about ${Math.round((leastWh + mostWh) / 2)} Wh`,
      'check that the device reports its energy, and in which unit; a stuck register may need the device to be reconfigured or updated',
    );
  }

  #trackKeys(json: unknown): void {
    for (const [path, value] of listNumbers(json)) {
      const known = this.#keys.get(path);
      if (path === '' || NO_ENERGY.test(path) || (known === undefined && this.#keys.size >= MAX_KEYS))
        continue;
      const change = Math.sign(value - (known?.value ?? value));
      this.#keys.set(path, { value, rises: change < 0 ? Number.NaN : (known?.rises ?? 0) + change });
    }
  }

  #trackInvalid({ samples, invalid = [] }: Telemetry, state: RegisterState | undefined): void {
    for (const { channel } of samples) this.#invalid.delete(channel);

    const choice = state ?? { inputs: this.#meter.inputs ?? undefined, isThreePhase: false };
    const needed = withoutParts(invalid, (total) => state?.counters[total] !== undefined);
    for (const register of invalid) {
      const { channel, path } = register;
      const count = (this.#invalid.get(channel)?.count ?? 0) + 1;
      if (needed.includes(register) && isCounted(register, choice))
        this.#invalid.set(channel, { path, count });
      else this.#invalid.delete(channel);
    }
  }

  #comparePower(reading: Reading, atMs: number): void {
    const last = this.#last;
    this.#last = { reading, atMs };
    if (last === null || atMs < last.atMs || atMs - last.atMs > QUARTER_MS) return;

    // Some devices report power without a sign, so both directions are added.
    const energies = [last.reading, reading].map(
      ({ powerW }) => (Math.abs(powerW) * (atMs - last.atMs)) / HOUR_MS,
    );
    this.#window.ms += atMs - last.atMs;
    this.#window.leastWh += Math.min(...energies);
    this.#window.mostWh += Math.max(...energies);
    this.#window.countedWh += sumRegisters(reading) - sumRegisters(last.reading);

    const { ms, leastWh, mostWh, countedWh } = this.#window;
    if (ms < MIN_COMPARED_MS || Math.max(leastWh, countedWh) < MIN_COMPARED_WH) return;
    // Phases that are not netted count more than their net power.
    const isTooMuch = mostWh > 0 && this.#meter.netPhases !== false && countedWh > MAX_FACTOR * mostWh;
    this.#mismatch = isTooMuch || MAX_FACTOR * countedWh < leastWh ? this.#window : null;
    this.#window = { ...EMPTY_WINDOW };
  }
}
