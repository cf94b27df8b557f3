/** Notes for the books of a testnet what its homes did in every step, which no chain tells. */
import { existsSync, mkdirSync, readFileSync, truncateSync } from 'node:fs';
import { type HomesLine, homesPath } from '../../community/home-flows.ts';
import { appendFileAtomic } from '../../files/atomic-write.ts';
import type { SimulatedMeter } from './homes.ts';
import type { NodeHomes } from './testnet.ts';

/** A testnet may be left running: later steps are not noted, and books that reach so far say that they lack them. */
export const MOST_STEPS = 2000;

/** A line that a full disk or a power cut left unfinished would spoil the next one. */
function dropUnfinishedLine(path: string): void {
  if (existsSync(path)) truncateSync(path, readFileSync(path).lastIndexOf('\n') + 1);
}

function lineOf(step: number, atMs: number, meters: readonly SimulatedMeter[]): string {
  const homes: HomesLine['homes'] = {};
  for (const { meterId, meter } of meters) {
    const { loadWh, pvWh, storedWh, lossWh } = meter.readAt(atMs);
    homes[meterId] = { loadWh, pvWh, storedWh, lossWh };
  }
  return `${JSON.stringify({ step, homes } satisfies HomesLine)}\n`;
}

/**
 * Notes into the folder of the meters' state, and goes on from where they are. The function returned reads them at the end
 * of every step up to a simulated instant; it wants to be called before they are read there. The lines are on disk when it
 * returns, so before any later snapshot of the meters: what a crash takes away is lived through again.
 */
export function createStepNotes(
  folder: string,
  { homes, anchor, stepMs }: Pick<NodeHomes, 'homes' | 'anchor' | 'stepMs'>,
): (untilMs: number) => void {
  const path = homesPath(folder);
  mkdirSync(folder, { recursive: true });
  dropUnfinishedLine(path);
  const endMs = (step: number) => anchor.simulatedMs + (step + 1) * stepMs;
  const readMs = Math.max(...homes.map(({ meter }) => meter.snapshot().untilMs));
  let step = Math.max(0, Math.ceil((readMs - anchor.simulatedMs) / stepMs) - 1);
  return (untilMs) => {
    const lines: string[] = [];
    for (; step < MOST_STEPS && endMs(step) <= untilMs; step++) lines.push(lineOf(step, endMs(step), homes));
    if (lines.length > 0) appendFileAtomic(path, lines.join(''), { sync: true });
  };
}
