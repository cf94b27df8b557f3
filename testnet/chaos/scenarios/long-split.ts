/** A partition that outlasts the reorganisation depth, which is shortened for it. */

import { readFileSync } from 'node:fs';
import { readSummaries } from '../../../node/daemon/store/chain/deep-fork/summary.ts';
import { nodeFolder } from '../../../node/inputs/community/folder.ts';
import { dataFolder } from '../../../node/inputs/config/data-folder.ts';
import { writeFileAtomic } from '../../../node/platform/files/atomic-write.ts';
import { ignoreSilence } from '../../checks/patient-call.ts';
import type { ScenarioNet } from '../../kit/interface.ts';
import { type ChaosContext, draw, type Scenario } from '../scenario.ts';

const REORG_DEPTH = 8;
const LIMIT_MS = 240_000;
const POLL_MS = 500;

const folderOf = ({ testnet }: ChaosContext, name: string) => dataFolder(nodeFolder(testnet.dir, name));

async function restartWithShortDepth(net: ScenarioNet, context: ChaosContext, name: string): Promise<void> {
  const path = folderOf(context, name).config;
  const original = readFileSync(path, 'utf8');
  const config = JSON.parse(original) as { chain?: object };

  await net.stop(name);
  context.restartAfterwards(name);

  writeFileAtomic(path, JSON.stringify({ ...config, chain: { ...config.chain, reorgDepth: REORG_DEPTH } }));
  try {
    await net.start(name);
  } finally {
    writeFileAtomic(path, original);
  }
}

/** Whether `holds` became true within the limit. */
async function waitUntil(net: ScenarioNet, holds: () => Promise<boolean> | boolean): Promise<boolean> {
  const endMs = performance.now() + LIMIT_MS;
  while (!(await holds())) {
    if (performance.now() > endMs) return false;
    await net.advance({ seconds: POLL_MS / 1000 });
  }

  return true;
}

/** Six and four miners apart for twice the reorganisation depth, then healed. */
export const longSplit: Scenario = {
  name: 'long-split',
  async run(net, context) {
    for (const name of context.names) await restartWithShortDepth(net, context, name);
    await context.waitOneTip({ limitMs: LIMIT_MS });

    const four = draw(context.rng, context.miners, 4);
    const sides = [four, context.names.filter((name) => !four.includes(name))];
    const reportsOf = (name: string) => readSummaries(folderOf(context, name).abandoned).length;
    const earlier = new Map(context.names.map((name) => [name, reportsOf(name)]));

    const conclude = (name: string, held: boolean, evidence: string): void =>
      context.conclude(name, {
        observed: 1,
        evidence,
        failure: !held && `not within ${LIMIT_MS / 1000} s`,
        nodes: four,
      });

    await net.partition([four]);
    const height = (await context.topHeight()) + 2 * REORG_DEPTH;
    const haveGrown = await waitUntil(net, async () => {
      const infos = await Promise.all(
        sides.map(([name]) => net.node(name!).call('chain_getInfo').catch(ignoreSilence)),
      );
      return infos.every((info) => info !== null && info.height >= height);
    });
    conclude('the chain goes on', haveGrown, `both sides reached block ${height}`);

    await net.heal();
    context.figures.oneTipMs.push(...(await context.waitOneTip({ limitMs: LIMIT_MS })).values());

    const findLosers = () => sides.find((side) => side.every((name) => reportsOf(name) > earlier.get(name)!));
    const haveReported = await waitUntil(net, () => findLosers() !== undefined);
    conclude(
      'every node of the losing side reports its abandoned branch',
      haveReported,
      `${findLosers()?.length} reports`,
    );
  },
};
