/**
 * In a single-process testnet, a slot file stands in for the process of a node or of the meters. A command creates it to
 * start them, and puts a second file beside it to end them. The shared process deletes both once they have ended.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';

export const SLOTS_FOLDER = 'slots';
const SLOT_NAME = /^[\w-]+_[0-9a-f]{12}$/;
const ENDINGS = ['kill', 'stop'] as const;
export type Ending = (typeof ENDINGS)[number];

export interface Occupant {
  /** A node's name, or `meters`. */
  readonly name: string;
  /** Each `NAME=VALUE`. */
  readonly settings: readonly string[];
}

/** Returns the slot's path, which no earlier start of the same node had. */
export function createSlot(dir: string, occupant: Occupant): string {
  const slot = join(dir, SLOTS_FOLDER, `${occupant.name}_${randomBytes(6).toString('hex')}`);
  writeFileAtomic(slot, JSON.stringify(occupant));
  return slot;
}

export function readOccupant(slot: string): Occupant {
  return JSON.parse(readFileSync(slot, 'utf8'));
}

export function requestEnding(slot: string, ending: Ending): void {
  writeFileSync(`${slot}.${ending}`, '');
}

/** Lists the slots by name, each with the ending that was requested. */
export function listSlots(dir: string): { slot: string; ending: Ending | undefined }[] {
  const folder = join(dir, SLOTS_FOLDER);
  const files = new Set(existsSync(folder) ? readdirSync(folder).sort() : []);

  return [...files]
    .filter((file) => SLOT_NAME.test(file))
    .map((file) => ({
      slot: join(folder, file),
      ending: ENDINGS.find((ending) => files.has(`${file}.${ending}`)),
    }));
}

export function removeSlot(slot: string): void {
  for (const path of [slot, ...ENDINGS.map((ending) => `${slot}.${ending}`)]) rmSync(path, { force: true });
}
