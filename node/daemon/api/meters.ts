/** Handlers of `meters_*`, and the event of the `meter` topic. */

import type { Genesis } from '../../chain/protocol/types.ts';
import { mappingOf } from '../../home/metering/mappings.ts';
import type { StoredReading } from '../../home/metering/reading.ts';
import { nearestRankQuantile } from '../../platform/util/statistics.ts';
import { HOUR_MS } from '../../platform/util/time.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import { MAX_GAP_STEPS } from '../roles/metering/meter-cadence.ts';
import type { Metering } from '../roles/metering/metering.ts';
import { notFound } from '../rpc/errors.ts';
import type { HandlersOf } from '../rpc/schema/methods.ts';
import type { TopicData } from '../rpc/schema/rpc.ts';
import type { Queries } from './queries.ts';

/** A reading in its RPC and subscription form. */
export function describeMeterReading({
  storedIndex: _,
  lacksPower,
  ...reading
}: StoredReading): TopicData<'meter'> {
  return lacksPower ? { ...reading, powerW: null } : reading;
}

/** The 99th percentile, rounded up; null for an empty list. */
export function percentile99(values: readonly number[]): number | null {
  if (values.length === 0) return null;
  return Math.ceil(nearestRankQuantile(values, 0.99));
}

/** A meter owes no reading before step 0, and then has as long for its first one as between any two. */
function isFirstReadingDue({ nowMs, startedMs }: Metering, { params }: Genesis): boolean {
  return nowMs() - Math.max(startedMs, params.calendarStartMs) > MAX_GAP_STEPS * params.stepNominalMs;
}

function listMeters(metering: Metering, access: NodeAccess) {
  return metering.gateway.meters.map((meter) => {
    const { meterId, map } = meter;
    const latest = metering.store.latest(meterId);
    const close = metering.store.lastClose(meterId);
    const unusedTopic = metering.findUnusedTopic?.(meterId);

    return {
      meterId,
      payload: map,
      filters: mappingOf(meter).filters,
      ...(unusedTopic && { unusedTopic }),
      latest: latest === null ? null : describeMeterReading(latest),
      ...(latest === null && { isFirstReadingDue: isFirstReadingDue(metering, genesisOf(access)) }),
      lastStep:
        close === null
          ? null
          : {
              step: close.step,
              importWh: close.importWh,
              exportWh: close.exportWh,
              readings: close.readings,
              telemetryRoot: close.telemetryRoot.toHex(),
              attested: close.attested,
            },
    };
  });
}

/** The requested meter, by default the member's. Throws METER_NOT_FOUND. */
function requireMeter(metering: Metering | undefined, meterId: string | undefined) {
  const known = metering?.gateway.meters.map((meter) => meter.meterId) ?? [];
  const wanted = meterId ?? known[0];
  if (metering !== undefined && wanted !== undefined && known.includes(wanted)) {
    return { store: metering.store, wanted };
  }

  throw notFound(
    'METER',
    `this node has no meter ${wanted ?? 'configured'}`,
    'list the meters with meters_list',
  );
}

export function meterHandlers({ access }: Queries): HandlersOf<'meters'> {
  return {
    meters_list() {
      const { metering } = access;
      if (metering === undefined) {
        return { broker: null, isConnected: false, meters: [], outcomes: {}, syncP99Ms: null };
      }

      return {
        broker: metering.url,
        isConnected: metering.isConnected(),
        meters: listMeters(metering, access),
        outcomes: metering.store.counters(),
        syncP99Ms: percentile99(metering.store.syncMs()),
      };
    },
    meters_latest({ meterId }) {
      const { store, wanted } = requireMeter(access.metering, meterId);
      const latest = store.latest(wanted);
      return { reading: latest === null ? null : describeMeterReading(latest) };
    },
    async meters_readings({ meterId, limit }) {
      const { store, wanted } = requireMeter(access.metering, meterId);
      const latest = store.latest(wanted);
      const readings: TopicData<'meter'>[] = [];
      if (latest === null) return { readings };

      const before = await store.readingAt(wanted, latest.atMs - HOUR_MS);
      const range = { after: before?.sequence ?? -1, through: latest.sequence };
      for await (const reading of store.readings(wanted, range)) readings.push(describeMeterReading(reading));
      return { readings: readings.slice(-limit) };
    },
  };
}
