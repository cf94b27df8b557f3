/** A partition that outlasts the reorganisation depth, which is shortened for it. */
import { readFileSync } from 'node:fs';
import { callOf } from '../../../node/daemon/rpc/client-pool.ts';
import { readSummaries } from '../../../node/daemon/store/chain/deep-fork/summary.ts';
import { nodeFolder } from '../../../node/inputs/community/folder.ts';
import { dataFolder } from '../../../node/inputs/config/data-folder.ts';
import { writeFileAtomic } from '../../../node/platform/files/atomic-write.ts';
import { type ChaosContext, draw, type Scenario } from '../scenario.ts';

const REORG_DEPTH = 8;
const LIMIT_MS = 240_000;
const POLL_MS = 500;

const folderOf = ({ testnet }: ChaosContext, name: string) => dataFolder(nodeFolder(testnet.dir, name));

/** The setting lasts until the node is next started from outside. */
async function restartWithShortDepth(context: ChaosContext, name: string): Promise<void> {
  const path = folderOf(context, name).config;
  const original = readFileSync(path, 'utf8');
  const config = JSON.parse(original) as { chain?: object };
  await context.actions.stop(name);
  writeFileAtomic(path, JSON.stringify({ ...config, chain: { ...config.chain, reorgDepth: REORG_DEPTH } }));
  try {
    await context.actions.start(name);
  } finally {
    writeFileAtomic(path, original);
  }
}

async function heightOf(context: ChaosContext, name: string): Promise<number> {
  const { url } = context.addresses().find((address) => address.name === name)!;
  return (await callOf({ url, timeoutMs: LIMIT_MS })('chain_getInfo', {})).height;
}

/** Records a violation if `holds` is still false at the limit. */
async function waitUntil(
  context: ChaosContext,
  { invariant, nodes }: { invariant: string; nodes: string[] },
  holds: () => Promise<boolean> | boolean,
): Promise<void> {
  const endMs = performance.now() + LIMIT_MS;
  while (!(await holds())) {
    if (performance.now() > endMs) {
      return context.violate({ invariant, nodes, heights: [], detail: `not within ${LIMIT_MS / 1000} s` });
    }
    await context.sleep(POLL_MS);
  }
}

export const longSplit: Scenario = {
  name: 'long-split',
  describe: `six and four miners apart for twice the reorganisation depth, shortened to ${REORG_DEPTH} blocks, then healed`,
  partitions: true,
  asked: 'anybody',
  async run(context) {
    for (const name of context.names()) await restartWithShortDepth(context, name);
    await context.waitConfirmed();
    await context.waitOneTip({ limitMs: LIMIT_MS });
    const four = draw(context.rng, context.miners(), 4);
    const sides = [four, context.names().filter((name) => !four.includes(name))];
    const reportsOf = (name: string) => readSummaries(folderOf(context, name).abandoned).length;
    const earlier = new Map(context.names().map((name) => [name, reportsOf(name)]));
    await context.actions.partition([four]);
    const height = (await context.topHeight()) + 2 * REORG_DEPTH;
    for (const nodes of sides) {
      const hasGrown = async () => (await heightOf(context, nodes[0]!)) >= height;
      await waitUntil(context, { invariant: 'the chain goes on', nodes }, hasGrown);
    }
    await context.actions.heal();
    context.figures.oneTipMs.push(...(await context.waitOneTip({ limitMs: LIMIT_MS })).values());
    const invariant = 'every node of the losing side reports its abandoned branch';
    await waitUntil(context, { invariant, nodes: four }, () =>
      sides.some((side) => side.every((name) => reportsOf(name) > earlier.get(name)!)),
    );
  },
};
