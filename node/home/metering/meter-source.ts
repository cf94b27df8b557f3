/** A gateway's meters, and the routing of topics to them. */
import { type MeterFormat, mappingOf } from './mappings.ts';

/** A meter that a gateway reads. */
export interface MeterSource extends MeterFormat {
  /** ed25519 key of a meter that signs its readings; null: signatures are not checked and no reading is attested. */
  readonly meterKey: Uint8Array | null;
  /** `meterKey` belongs to the device, rather than being the node's, which simulated homes sign with. */
  readonly hasOwnKey?: boolean;
  /** Measures the whole community; not used for billing. */
  readonly isFeeder?: boolean;
  /** Faster rises of a register are faults, W; null: see `Gateway.limitsOf`. */
  readonly maxPowerW: number | null;
  /** Whether simultaneous import and export cancel; null: if the device counts its phases separately. */
  readonly netPhases?: boolean | null | undefined;
  /** Added to the registers: the totals of the replaced meter, Wh. */
  readonly importOffsetWh: number;
  readonly exportOffsetWh: number;
}

/** `filters` are the subscriptions for these meters; other topics of their devices have no route. */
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
