/** Warnings about readings that do not reach the chain. */
import type { Gateway } from '../../metering/mqtt/gateway.ts';
import { OUTCOME_CAUSES } from '../../metering/mqtt/outcome-causes.ts';
import type { Refusal } from '../../metering/mqtt/reading.ts';
import type { Refused } from '../../metering/mqtt/records.ts';
import type { Warning } from '../../rpc/schema/warnings.ts';
import type { Metering } from '../metering/metering.ts';

export type MeterWarning = Warning & { meterId: string };
type RefusedMessage = Omit<Refused, 'payload'>;

const FORMAT_REMEDY =
  'check payload and mapping in metering.meters; wattmesh inspect telemetry shows how messages are read';
const REMEDIES: Partial<Record<Refusal, string>> = {
  backwards:
    'a single reset needs no action; if this persists, check that only one device uses the topic, or set importOffsetWh and exportOffsetWh',
  implausible:
    'a single spike needs no action; if this persists, check the unit and maxPowerW in metering.meters',
  negative:
    'if the register is import less export, enable the export register on the device, or add it to the mapping',
  'bad-signature': "set key in metering.meters to the meter's public key",
  'wrong-meter': 'use the same meter id in the payload and the topic',
  conflict: 'give every reading a new sequence number',
  expired: "correct the meter's clock",
};

function refusalWarning(meterId: string, refused: RefusedMessage): MeterWarning {
  const reason = refused.reason as Refusal;
  return {
    meterId,
    code: 'METER_REFUSED',
    message: `the newest message of meter ${meterId} was refused as ${reason}: ${OUTCOME_CAUSES[reason]}`,
    remedy: REMEDIES[reason] ?? FORMAT_REMEDY,
  };
}

/** A refusal is a warning until the meter's next stored reading. `onBegin` reports even one that clears at once. */
export async function trackRefusals(gateway: Gateway, onBegin: () => void) {
  const { store } = gateway;
  const newest = new Map<string, RefusedMessage>();
  const isActive = (meterId: string) =>
    (newest.get(meterId)?.atMs ?? -1) > (store.latest(meterId)?.receivedMs ?? -1);
  for (const refused of await store.refused()) {
    const meter = gateway.meterOf(refused.topic);
    if (meter !== null) newest.set(meter.meterId, refused);
  }
  const stop = gateway.onRefused(({ meterId, ...refused }) => {
    if (meterId === null) return;
    const wasActive = isActive(meterId);
    newest.set(meterId, refused);
    if (!wasActive) onBegin();
  });
  const warnings = () =>
    [...newest].filter(([meterId]) => isActive(meterId)).map((entry) => refusalWarning(...entry));
  return { warnings, stop };
}

/** A lost broker, and readings that the node withholds because the chain would refuse or misbill them. */
export function meteringWarnings(metering: Metering): MeterWarning[] {
  const withheld = [...metering.stepProblems]
    // A step that merely lacks a reading is reported once the chain substitutes it.
    .filter(([, { code }]) => code !== 'METER_STEP_UNREPORTED')
    .map(
      ([meterId, { code, message, remedy }]): MeterWarning => ({
        meterId,
        code: 'READING_REFUSED',
        message: `${code}: ${message}`,
        remedy,
      }),
    );
  if (metering.isConnected()) return withheld;
  return [
    {
      meterId: metering.meterId,
      code: 'METER_DISCONNECTED',
      message: `the node is not connected to the MQTT broker ${metering.url}`,
      remedy: 'start the broker, or correct metering.broker and its login; node.log has the connection error',
    },
    ...withheld,
  ];
}
