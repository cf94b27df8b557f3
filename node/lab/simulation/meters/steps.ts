/** Records the homes' flows per step for a testnet's books; they are not on the chain. */
import { existsSync, readFileSync, truncateSync } from 'node:fs';
import { type HomesLine, homesPath } from '../../../inputs/community/home-flows.ts';
import { appendFileAtomic } from '../../../platform/files/atomic-write.ts';
import { createFolder } from '../../../platform/files/folder-watch.ts';
import type { SimulatedMeter } from './homes.ts';
import type { NodeHomes } from './testnet.ts';

/** A testnet may be left running: later steps are not recorded, and books that cover them report the gap. */
export const MOST_STEPS = 2000;

/** A partial line left by a full disk or power cut would corrupt the next one. */
function dropUnfinishedLine(path: string): void {
  if (existsSync(path)) truncateSync(path, readFileSync(path).lastIndexOf('\n') + 1);
}

function lineOf(step: number, atMs: number, meters: readonly SimulatedMeter[]): string {
  const homes: HomesLine['homes'] = {};
  for (const { meterId, meter } of meters) {
    const { loadWh, pvWh, storedWh, lossWh, curtailedWh, shortfallWh, flexible, importWh, exportWh } =
      meter.readAt(atMs);
    const flexibleWh = flexible.reduce((sum, { chargedWh }) => sum + chargedWh, 0);
    homes[meterId] = {
      loadWh,
      pvWh,
      storedWh,
      lossWh,
      importRegisterWh: importWh,
      exportRegisterWh: exportWh,
      ...(flexibleWh > 0 && { flexibleWh }),
      ...(curtailedWh > 0 && { curtailedWh }),
      ...(shortfallWh > 0 && { shortfallWh }),
    };
  }
  return `${JSON.stringify({ step, homes } satisfies HomesLine)}\n`;
}

/**
 * Records into the meters' state folder, resuming from their current time. The returned function reads the meters at
 * the end of every step up to a simulated time; call it before reading them at that time. The lines are on disk when it
 * returns, hence before any later meter snapshot, so steps lost in a crash are simulated again.
 */
export function createStepNotes(
  folder: string,
  { homes, anchor, stepMs }: Pick<NodeHomes, 'homes' | 'anchor' | 'stepMs'>,
): (untilMs: number) => void {
  const path = homesPath(folder);
  createFolder(folder);
  dropUnfinishedLine(path);

  const endMs = (step: number) => anchor.simulatedMs + (step + 1) * stepMs;
  const readMs = Math.max(...homes.map(({ meter }) => meter.snapshot().untilMs));
  let step = Math.max(0, Math.ceil((readMs - anchor.simulatedMs) / stepMs) - 1);

  // The meters cannot be read backwards, so the lines of a failed write wait for the next call.
  const lines: string[] = [];

  return (untilMs) => {
    for (; step < MOST_STEPS && endMs(step) <= untilMs; step++) lines.push(lineOf(step, endMs(step), homes));
    if (lines.length > 0) appendFileAtomic(path, lines.join(''), { sync: true });
    lines.length = 0;
  };
}
