/** A market-only study from its inputs to its files, for the CLI and the library. */
import { installHasher } from '../../../platform/crypto/hasher.ts';
import { type MarketOnlySummary, type StudyRun, summariseStudy } from '../summary.ts';
import { type StudyChoice, studyCommunity } from './community.ts';
import { createExogenousThread } from './exogenous-thread.ts';
import { makeOutFolder, streamOutFiles, type WriteResult } from './files.ts';

/** Writes no files without `out`. Throws OUT_FOLDER, PRESET_UNKNOWN, CONFIG_*, and the signal's reason. */
export async function simulateMarket(
  options: StudyChoice & Omit<StudyRun, 'reached' | 'write'> & { out?: string | undefined },
  signal: AbortSignal,
): Promise<{ summary: MarketOnlySummary; paths: string[] }> {
  await installHasher();
  using thread = createExogenousThread();
  const { draw, reached } = thread;

  const community = studyCommunity(options, draw);
  const run = (write?: WriteResult) => summariseStudy(community, { ...options, reached, write }, signal);
  if (options.out === undefined) return { summary: await run(), paths: [] };
  const { result: summary, paths } = await streamOutFiles(makeOutFolder(options.out), run);
  return { summary, paths };
}
