/** Reads how a stopped testnet ended, from its summary and from one node's journal. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { nanoEur, uint32 } from '../../node/daemon/rpc/schema/common.ts';
import { type Ending, homeSaving } from '../../node/daemon/rpc/schema/ending.ts';
import { createJournalReader } from '../../node/daemon/testnet-support/journal.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import { readJsonFile } from '../../node/inputs/config/json-file.ts';
import { MAX_BYTES } from '../../node/platform/files/read-file.ts';
import { WattmeshError } from '../../node/platform/util/errors.ts';

const Saving = z.object({
  savingsNanoEur: nanoEur(),
  membersWorseOff: uint32(),
  leastSavingNanoEur: nanoEur(),
  memberSavingsNanoEur: z.record(z.string(), nanoEur()).default({}),
});

/** The fields of `summary.json` that the view of a run needs. Release 0.1.0 wrote no outcome. */
const Summary = z.object({
  steps: uint32().min(1),
  blocksMined: uint32(),
  blocksStale: uint32(),
  nodes: z.array(z.object({ height: uint32() })),
  outcome: Saving.extend({ basis: z.string(), withUnusedEnergy: Saving.optional() }).nullish(),
  worseOff: z.array(homeSaving()).optional(),
  homeSavings: z.array(homeSaving()).optional(),
});
type Summary = z.infer<typeof Summary>;

interface StoppedNode {
  readonly dir: string;
  readonly name: string;
  readonly finalHeight: number;
  readonly finalityDepth: number;
}

/** Reads the run's summary; null if there is none. A damaged one only gives a note, so that the chain is still shown. */
function readSummary(dir: string, onNote: (text: string) => void): Summary | null {
  const path = join(dir, 'summary.json');
  if (!existsSync(path)) return null;

  try {
    return readJsonFile(path, Summary, MAX_BYTES.records);
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    onNote(`warning: ${error.message}; showing the whole chain, without the run's results`);
    return null;
  }
}

function describeRun(summary: Summary): Ending['run'] {
  const { steps, blocksMined, blocksStale, outcome, worseOff, homeSavings } = summary;
  const run = {
    steps,
    blocksMined,
    blocksStale,
    ...(worseOff && { worseOff }),
    ...(homeSavings && { homeSavings }),
  };
  if (outcome?.basis !== 'own-home') return { ...run, saving: null };

  const counted = outcome.withUnusedEnergy ?? outcome;
  const { savingsNanoEur, membersWorseOff, leastSavingNanoEur, memberSavingsNanoEur } = counted;
  const members = Object.entries(memberSavingsNanoEur).map(([member, savingNanoEur]) => ({
    member,
    savingNanoEur,
  }));

  const saving = { savingNanoEur: savingsNanoEur, membersWorseOff, leastSavingNanoEur, members };
  return { ...run, saving };
}

export async function readEnding(node: StoppedNode, onNote: (text: string) => void): Promise<Ending> {
  const { entries } = await createJournalReader(nodeFolder(node.dir, node.name))();
  const starts = entries.filter((entry) => entry.event === 'started');
  const reorgs = entries.filter((entry) => entry.event === 'reorganised');
  const summary = readSummary(node.dir, onNote);

  // A run stops its miners before it verifies. Far more final blocks mean that the testnet was kept or started again.
  const isOfChain = summary?.nodes.some(({ height }) => node.finalHeight <= height + node.finalityDepth);

  return {
    run: summary && isOfChain ? describeRun(summary) : null,
    areReorgsKnown: starts.length > 0 && starts.every(({ version }) => version !== undefined),
    reorgs: reorgs.map(({ reorg: { blocks, ...row } }) => row).reverse(),
  };
}
