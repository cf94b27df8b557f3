/** The meters of a gateway, and which topics are theirs. */
import { type MeterFormat, mappingOf } from './mappings.ts';

/** A meter that a gateway reads. */
export interface MeterSource extends MeterFormat {
  /** ed25519 key of a meter that signs its readings; null: any is taken, and none is attested. */
  readonly meterKey: Uint8Array | null;
  /** `meterKey` belongs to the device, rather than being the node's, which simulated homes sign with. */
  readonly hasOwnKey?: boolean;
  /** Measures the whole community; nobody is billed by it. */
  readonly isFeeder?: boolean;
  /** Faster rises of a register are faults, W; null: see `Gateway.limitsOf`. */
  readonly maxPowerW: number | null;
  /** Whether simultaneous import and export cancel; null: if the device counts its phases separately. */
  readonly netPhases?: boolean | null | undefined;
  /** Added to the registers: what the meter before this one had counted, Wh. */
  readonly importOffsetWh: number;
  readonly exportOffsetWh: number;
}

/** `filters`: what to subscribe to for these meters; other topics of their devices have no route. */
export function createRouter(meters: readonly MeterSource[]) {
  const owners = new Map(
    meters.flatMap((meter) => mappingOf(meter).filters.map((filter) => [filter, meter] as const)),
  );
  return {
    filters: [...owners.keys()],
    route: (topic: string): MeterSource | null =>
      owners.get(topic) ?? owners.get(`${topic.slice(0, topic.lastIndexOf('/') + 1)}+`) ?? null,
  };
}
