import { join } from 'node:path';
import type { Signer } from '../../../chain/protocol/signing.ts';
import { loadVerifier, signerFromSeed } from '../../../platform/crypto/ed25519.ts';
import { createGateway, type Gateway, type GatewayOptions } from '../gateway.ts';
import type { Arrival } from '../intake.ts';
import type { MeterSource } from '../meter-source.ts';
import type { MeterFigures } from '../publisher.ts';
import type { Reading } from '../reading.ts';
import { openReadingStore, type ReadingStore } from '../reading-store.ts';

export { withFolder } from '../../../platform/storage/testing/folder.ts';

export const silentLog = { info() {}, warn() {} };
export const T0 = Date.UTC(2026, 0, 1);

export function openStore(dir: string, meters: readonly string[] = ['m1', 'm2']): Promise<ReadingStore> {
  return openReadingStore({
    dir: join(dir, 'readings'),
    meters,
    log: silentLog,
    nowMs: Date.now,
    monotonicMs: () => performance.now(),
  });
}

/** A reading whose registers grow with its sequence: 2 Wh in and 1 Wh out each, every 2 s. */
export function readingOf(sequence: number, given: Partial<Reading> = {}): Reading {
  return {
    meterId: 'm1',
    sequence,
    atMs: T0 + 2000 * sequence,
    importWh: 2 * sequence,
    exportWh: sequence,
    powerW: 100,
    pvW: null,
    ...given,
  };
}

export function figuresOf(sequence: number): MeterFigures {
  const { meterId: _, sequence: __, ...figures } = readingOf(sequence);
  return figures;
}

export const ARRIVAL: Arrival = { receivedMs: T0, attested: false, as: 'stored', maxPowerW: null };

export function sourceOf(given: Partial<MeterSource> = {}): MeterSource {
  return {
    meterId: 'm1',
    map: 'wattmesh',
    device: null,
    meterKey: null,
    maxPowerW: null,
    importOffsetWh: 0,
    exportOffsetWh: 0,
    ...given,
  };
}

/** Secret of the brokers that run as child processes. */
export const CHILD_SECRET = new Uint8Array(32).fill(9);

/** Deterministic registers of a child process's meter at a sequence, so that stored readings can be verified. */
export function registersAt(sequence: number): { importWh: number; exportWh: number } {
  return { importWh: 3 * sequence, exportWh: Math.floor(sequence / 2) };
}

export const verifyEd25519 = loadVerifier('node').verifier.verify;

export function signerOf(seedByte: number): Signer {
  return signerFromSeed(Buffer.alloc(32, seedByte));
}

export function gatewayOf(store: ReadingStore, given: Partial<GatewayOptions> = {}): Gateway {
  return createGateway({
    store,
    meters: [sourceOf(), sourceOf({ meterId: 'm2' })],
    nowMs: () => T0,
    verify: verifyEd25519,
    ...given,
  });
}

/** Sequences in the store, ascending. */
export async function sequencesOf(store: ReadingStore, meterId = 'm1'): Promise<number[]> {
  const found: number[] = [];
  for await (const reading of store.readings(meterId, { after: -1 })) found.push(reading.sequence);
  return found;
}
