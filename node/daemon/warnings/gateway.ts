/** Warnings about readings that do not reach the chain. */
import { READER, SHORT_PASSWORD_CHARS } from '../../home/metering/credentials.ts';
import type { Gateway } from '../../home/metering/gateway.ts';
import { OUTCOME_CAUSES } from '../../home/metering/outcome-causes.ts';
import type { Refusal } from '../../home/metering/reading.ts';
import type { Refused } from '../../home/metering/records.ts';
import type { RefusedLogin } from '../../home/metering/refused-logins.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { Warning } from '../rpc/schema/warnings.ts';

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
  for (const refused of await store.refused()) {
    const meter = gateway.meterOf(refused.topic);
    if (meter !== null) newest.set(meter.meterId, refused);
  }

  for (const [meterId, { atMs }] of newest) {
    if (atMs <= (store.latest(meterId)?.receivedMs ?? -1)) newest.delete(meterId);
  }

  // From here on the order of events decides, because the clock may be set back.
  const endReadings = gateway.onReading(({ meterId }) => newest.delete(meterId));
  const endRefusals = gateway.onRefused(({ meterId, ...refused }) => {
    if (meterId === null) return;

    const wasActive = newest.has(meterId);
    newest.set(meterId, refused);
    if (!wasActive) onBegin();
  });

  return {
    warnings: () => [...newest].map((entry) => refusalWarning(...entry)),
    stop(): void {
      endReadings();
      endRefusals();
    },
  };
}

const LOGIN_CAUSES: Record<RefusedLogin['cause'], string> = {
  'unknown-user': 'that is not the id of a meter',
  'no-password': 'it sent no password',
  'short-password': `its password has fewer than ${SHORT_PASSWORD_CHARS} characters`,
  'wrong-password': 'its password is wrong',
  'mqtt-5': 'it uses MQTT 5, which the built-in broker does not support',
};
const QUOTED_CHARS = 64;

function loginWarning({ meters }: Gateway, { user, cause }: RefusedLogin): MeterWarning {
  const ids = meters.map(({ meterId }) => meterId);
  const isKnown = user === READER || ids.some((id) => id === user);
  const command = `"wattmesh meters password ${isKnown ? user : 'ID'} --short"`;
  const remedy = isKnown
    ? `enter the output of ${command} in the device`
    : `enter a meter's id (${ids.join(', ')}) as the user name, and the output of ${command} as the password`;

  const login =
    user === null
      ? 'a device without a user name'
      : `the login of ${JSON.stringify(user.slice(0, QUOTED_CHARS))}: ${LOGIN_CAUSES[cause]}`;

  return {
    meterId: user ?? '',
    code: 'METER_LOGIN_REFUSED',
    message: `the broker refused ${login}`,
    remedy: cause === 'mqtt-5' ? 'set the device to MQTT 3.1.1, or use an external metering.broker' : remedy,
  };
}

function checkReadingStore({ meterId, store }: Metering): MeterWarning[] {
  const failure = store.failure();
  if (failure === null) return [];
  return [{ meterId, code: 'METER_STORE_FAILED', message: failure.message, remedy: failure.remedy }];
}

/** Refused logins, a lost broker, and readings that the node withholds because the chain would refuse or misbill them. */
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

  const logins = metering.refusedLogins().map((login) => loginWarning(metering.gateway, login));
  const failed = checkReadingStore(metering);
  const failure = metering.connectionError();
  if (metering.isConnected() || failure === null) return [...failed, ...logins, ...withheld];

  return [
    {
      meterId: metering.meterId,
      code: 'METER_DISCONNECTED',
      message: `the node is not connected to the MQTT broker ${metering.url}: ${failure.message}`,
      remedy: failure.remedy,
    },
    ...failed,
    ...withheld,
  ];
}
