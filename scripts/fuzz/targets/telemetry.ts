/** Captured MQTT messages, through every built-in mapping and the counters. */
import assert from 'node:assert/strict';
import { type CapturedMessage, parseCapture } from '../../../node/home/metering/capture.ts';
import { DEFAULT_MAX_POWER_W } from '../../../node/home/metering/counter.ts';
import type { PayloadMap } from '../../../node/home/metering/devices.ts';
import { isPower, mappingOf, readMessage } from '../../../node/home/metering/mappings.ts';
import { openRegisters, updateRegisters } from '../../../node/home/metering/registers.ts';
import { PAYLOAD_MAPS } from '../../../node/platform/util/payload-maps.ts';
import { COMMUNITY_TIME_ZONE } from '../../../node/platform/util/time.ts';
import { orRefused, type Target } from '../interface.ts';

const ZONE = COMMUNITY_TIME_ZONE;
const LIMITS = { maxPowerW: DEFAULT_MAX_POWER_W, burstMs: 1000 };
const DEVICES: Record<string, (total: number) => unknown> = {
  'tele/meter/SENSOR': (total) => ({ Time: '2026-10-25T02:30:00', ENERGY: { Total: [total, 1] } }),
  'meter/events/rpc': (total) => ({ params: { ts: 1_778_576_400, 'pm1:0': { aenergy: { total } } } }),
  'shellies/meter/emeter/2/total': (total) => total,
  'zigbee2mqtt/meter': (energy) => ({ energy, produced_energy: '2.5', power: -7 }),
  'energy/meters/meter': (importWh) => ({ meterId: 'meter', importWh }),
  meter: (tPI) => ({ data: { tPI } }),
};

function seeds(): Uint8Array[] {
  return Object.entries(DEVICES).map(([topic, payloadOf]) => {
    const lines = [4210, 4210.1, 9000, 0, 0.1].map((total, n) =>
      JSON.stringify({ at: `2026-05-12T09:0${n}:00Z`, topic, payload: JSON.stringify(payloadOf(total)) }),
    );
    return Buffer.from(lines.join('\n'));
  });
}

function outcomesOf(map: PayloadMap, messages: readonly CapturedMessage[]): string[] {
  const format = { map, meterId: 'meter', device: 'meter', timeZone: ZONE };
  const { filters } = mappingOf(format);
  let state = openRegisters({ importWh: 0, exportWh: 0 });
  return messages
    .filter(({ topic }) => filters.includes(topic))
    .map((message) => {
      const telemetry = readMessage(format, message, message.atMs);
      if (typeof telemetry === 'string') return telemetry;
      const samples = telemetry.samples.filter((sample) => !isPower(sample));
      const observation = {
        samples,
        receivedMs: message.atMs,
        clockMs: telemetry.clockMs,
        isRedelivery: false,
      };
      const update = updateRegisters(state, observation, LIMITS);
      state = update.state;
      for (const { series } of Object.values(state.counters)) {
        assert(Number.isSafeInteger(series.totalWh) && series.totalWh >= 0, `counted ${series.totalWh} Wh`);
      }
      return update.skipped ?? update.event ?? 'counted';
    });
}

function run(input: Uint8Array): string {
  const messages = parseCapture(Buffer.from(input).toString(), ZONE);
  return [...new Set(['read', ...PAYLOAD_MAPS.flatMap((map) => outcomesOf(map, messages))])].join(' ');
}

export const telemetryTarget: Target = {
  name: 'meter-telemetry',
  about: 'captures and device payloads: refused with a reason, or counted as whole, non-negative Wh',
  maxBytes: 8192,
  briefRuns: 300,
  mustReach: ['refused', 'counted', 'restarted', 'implausible', 'backwards'],
  open: () => ({ seeds: seeds(), run: orRefused('TELEMETRY_FILE', run) }),
};
