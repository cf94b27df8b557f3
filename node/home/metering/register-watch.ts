/** Compares a device's registers with the other fields of its messages, to find energy that is not counted. Pure. */
import { isCounted, withoutParts } from './inputs.ts';
import { isPower, type Sample, type Telemetry } from './mappings.ts';
import type { MeterSource } from './meter-source.ts';
import { describeMismatch } from './mismatch-problem.ts';
import { type Mismatch, PowerCheck, type PowerSample, sumRegisters } from './power-check.ts';
import type { Reading } from './reading.ts';
import type { Tracking } from './records.ts';
import type { RegisterState } from './registers.ts';
import type { SetupProblem } from './setup-problems.ts';

/** Messages before an invalid register or a rising key is more than chance. */
const MIN_MESSAGES = 5;
const MAX_KEYS = 200;
const MAX_NAMED_KEYS = 6;
const NO_ENERGY = /time|date|seen|elapsed|seq|(?:^|\.)(?:ts?|up|id)$|_ts$/i;

/** What the gateway knows of a meter once a message has been counted. */
export interface Counted {
  /** The newest reading. */
  readonly head: Reading | null;
  readonly tracking: Tracking | null;
  /** The newest power, also from a message without registers. */
  readonly powerW: number | null;
  readonly maxPowerW: number;
  /** Real time. */
  readonly atMs: number;
}

/** A run of messages in which a counted register was invalid. */
interface InvalidRun {
  readonly path: string;
  readonly count: number;
  /** For an import register: the meter's import when the run began. */
  readonly importWh: number | null;
}

function listNumbers(json: unknown, path: readonly string[] = []): [path: string, value: number][] {
  if (typeof json === 'number' || (typeof json === 'string' && Number(json)))
    return [[path.join('.'), Number(json)]];
  if (typeof json !== 'object' || json === null || path.length > 3) return [];
  return Object.entries(json).flatMap(([key, child]) => listNumbers(child, [...path, key]));
}

export class RegisterWatch {
  readonly #meter: MeterSource;
  readonly #power: PowerCheck;
  #head: Reading | null = null;
  #clockMs: number | null = null;
  #wasUncounted = false;
  /** By channel. */
  readonly #invalid = new Map<string, InvalidRun>();
  /** The newest values of power, by channel. */
  readonly #powers = new Map<string, Sample>();
  /** The numbers in the messages since the registers last moved. One that has fallen has NaN rises. */
  readonly #keys = new Map<string, { value: number; rises: number }>();

  /** `known` is the mismatch from before a restart. */
  constructor(meter: MeterSource, known: Mismatch | null) {
    // Phases that are not netted count more than their net power, and so does a meter that is simulated at speed.
    this.#power = new PowerCheck(known, meter.netPhases !== false && meter.map !== 'wattmesh');
    this.#meter = meter;
  }

  get mismatch(): Mismatch | null {
    return this.#power.mismatch;
  }

  observe(telemetry: Telemetry, counted: Counted): void {
    const { head, tracking, atMs } = counted;
    if ((head ? sumRegisters(head) : 0) !== this.#sumHead()) this.#keys.clear();
    else this.#trackKeys(telemetry.json);

    this.#trackInvalid(telemetry, tracking?.state, head?.importWh ?? 0);
    this.#samplePower(telemetry, counted);

    const hasImported = head !== null && this.#head !== null && head.importWh > this.#head.importWh;
    this.#head = head;
    this.#clockMs = telemetry.clockMs;

    // The signs of a finding from before a restart take a while to return, so only counting disproves it.
    const isUncounted = this.#isUncounted();
    if (isUncounted) this.#power.noteUncounted(atMs);
    else if (this.#wasUncounted || hasImported) this.#power.withdrawUncounted();
    this.#wasUncounted = isUncounted;
  }

  /** The most specific finding, if any. */
  findProblems(): SetupProblem[] {
    const problem = (text: string, remedy: string): SetupProblem[] => [
      { code: 'METER_REGISTER', message: `meter ${this.#meter.meterId} ${text}`, remedy },
    ];

    const invalid = this.#listInvalid()[0];
    if (invalid !== undefined) {
      const text = `keeps sending a negative or invalid "${invalid.path}", so that energy is not counted`;
      return problem(text, "reset the device's energy counters, or update its firmware");
    }

    const { mismatch } = this;
    const rising = this.#listRising().slice(0, MAX_NAMED_KEYS);
    if (rising.length > 0 && mismatch?.countedWh === 0) {
      return problem(
        `counts no energy, but these unused values rise: ${rising.map((path) => JSON.stringify(path)).join(', ')}`,
        'name those that are its registers in a mapping in metering.meters (--mapping of inspect telemetry)',
      );
    }

    return mismatch === null ? [] : [describeMismatch(this.#meter, mismatch)];
  }

  #sumHead(): number {
    return this.#head === null ? 0 : sumRegisters(this.#head);
  }

  #listInvalid(): InvalidRun[] {
    return [...this.#invalid.values()].filter(({ count }) => count >= MIN_MESSAGES);
  }

  #listRising(): string[] {
    return [...this.#keys].flatMap(([path, { rises }]) => (rises >= MIN_MESSAGES ? [path] : []));
  }

  /** Whether the messages show, even without a power, that nothing is counted. */
  #isUncounted(): boolean {
    if (this.#sumHead() === 0 && this.#listRising().length > 0) return true;
    return this.#listInvalid().some(({ importWh }) => importWh === (this.#head?.importWh ?? 0));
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

  #trackInvalid(
    { samples, invalid = [] }: Telemetry,
    state: RegisterState | undefined,
    importWh: number,
  ): void {
    for (const { channel } of samples) this.#invalid.delete(channel);

    const choice = state ?? { inputs: this.#meter.inputs ?? undefined, isThreePhase: false };
    const needed = withoutParts(invalid, (total) => state?.counters[total] !== undefined);
    for (const register of invalid) {
      const { channel, path, quantity } = register;
      const run = this.#invalid.get(channel) ?? {
        path,
        count: 0,
        importWh: quantity === 'import' ? importWh : null,
      };
      if (needed.includes(register) && isCounted(register, choice))
        this.#invalid.set(channel, { ...run, count: run.count + 1 });
      else this.#invalid.delete(channel);
    }
  }

  #samplePower(
    { samples, clockMs }: Telemetry,
    { head, tracking, maxPowerW, atMs, ...newest }: Counted,
  ): void {
    if (head === null || samples.length === 0) return;

    // A refused or late message says nothing about the present. A frozen reader repeats even its timestamp.
    const hasRegister = !samples.every(isPower);
    const isRepeated = clockMs !== null && clockMs === this.#clockMs;
    if (hasRegister && head === this.#head && !isRepeated) return;

    // Export without a register has a warning of its own, and leaves the import right.
    const powerW = hasRegister ? head.powerW : (newest.powerW ?? 0);
    const countableW = tracking?.unmeteredExport ? Math.max(0, powerW) : powerW;
    const reportedW = this.#listReported(samples, samples.some(isPower) ? powerW : (newest.powerW ?? 0));
    this.#power.observe({ registers: head, hasRegister, powerW: countableW, reportedW, maxPowerW, atMs });
  }

  #listReported(samples: readonly Sample[], netW: number): NonNullable<PowerSample['reportedW']> {
    for (const sample of samples.filter(isPower)) this.#powers.set(sample.channel, sample);

    const powers = [...this.#powers.values()];
    const sumW = (wanted: Sample['quantity']): number =>
      powers.reduce((sum, { quantity, value }) => sum + (quantity === wanted ? value : 0), 0);
    const isSplit = powers.some(({ quantity }) => quantity === 'export-power');
    return isSplit ? [sumW('power'), sumW('export-power')] : [netW];
  }
}
