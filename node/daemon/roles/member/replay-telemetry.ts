/** Replays captured messages through the daemon's gateway, into a temporary reading store. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { verifySignature } from '../../../chain/protocol/signing.ts';
import type { CapturedMessage } from '../../../home/metering/capture.ts';
import { createGateway, type Receipt } from '../../../home/metering/gateway.ts';
import type { MeterSource } from '../../../home/metering/meter-source.ts';
import type { MeteringLog } from '../../../home/metering/open-readings.ts';
import { eachRegister, type Registers, type StoredReading } from '../../../home/metering/reading.ts';
import { openReadingStore, type ReadingStore } from '../../../home/metering/reading-store.ts';
import type { SetupProblem } from '../../../home/metering/setup-problems.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';

/** The registers are the energy counted since the first reading. */
export interface Replay extends Registers {
  readonly readings: readonly StoredReading[];
  /** One per message, with the energy counted up to it. */
  readonly receipts: readonly (Receipt & Registers)[];
  readonly problems: readonly SetupProblem[];
  /** Energy that one phase imported while another exported; null: the phases are not netted. */
  readonly nettedWh: number | null;
}

/** Messages per disk sync. */
const BATCH = 1000;

async function replayInto(
  store: ReadingStore,
  meter: MeterSource,
  messages: readonly CapturedMessage[],
): Promise<Replay> {
  const { verifier } = loadVerifier('node');
  let nowMs = 0;
  const gateway = createGateway({
    store,
    meters: [meter],
    nowMs: () => nowMs,
    verify: (publicKey, message, signature) => verifySignature(verifier, { publicKey, message, signature }),
  });

  const results: { receipt: Receipt; head: StoredReading | null }[] = [];
  for (let from = 0; from < messages.length; from += BATCH) {
    const batch = messages.slice(from, from + BATCH).map(async (message) => {
      nowMs = message.atMs;
      const receiving = gateway.receive(message);
      const head = store.head(meter.meterId);
      return { receipt: await receiving, head };
    });
    results.push(...(await Promise.all(batch)));
  }

  const readings: StoredReading[] = [];
  for await (const reading of store.readings(meter.meterId, { after: -1 })) readings.push(reading);

  const counted = (head: StoredReading | null) =>
    eachRegister((name) => (head === null ? 0 : head[name] - readings[0]![name]));
  const receipts = results.map(({ receipt, head }) => ({ ...receipt, ...counted(head) }));
  const tracking = store.tracking(meter.meterId);

  return {
    ...counted(store.latest(meter.meterId)),
    readings,
    receipts,
    problems: gateway.findProblems(meter),
    nettedWh: tracking?.state.netting?.mark.cancelledWh ?? null,
  };
}

export async function replayTelemetry(
  meter: MeterSource,
  messages: readonly CapturedMessage[],
  log: MeteringLog,
): Promise<Replay> {
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'wattmesh-telemetry-'));
  const dir = temporary.path;
  const store = await openReadingStore({ dir: join(dir, 'readings'), meters: [meter.meterId], log });
  return await replayInto(store, meter, messages).finally(() => store.close());
}
