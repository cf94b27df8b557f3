/** A partition that outlasts the reorganisation depth, which is shortened for it. */

import { readSummaries } from '../../../node/daemon/store/chain/deep-fork/summary.ts';
import { nodeFolder } from '../../../node/inputs/community/folder.ts';
import { dataFolder } from '../../../node/inputs/config/data-folder.ts';
import { heightEverywhere } from '../../network/conditions.ts';
import { type ChaosContext, draw, listFull, type Scenario } from '../scenario.ts';
import { TWO_MINERS } from '../sizes.ts';
import { restartWith } from './steps.ts';

const REORG_DEPTH = 8;
const LIMIT_MS = 240_000;

const folderOf = ({ testnet }: ChaosContext, name: string) => dataFolder(nodeFolder(testnet.dir, name));

/** Four in ten miners are cut off for twice the reorganisation depth, then healed. */
export const longSplit: Scenario = {
  name: 'long-split',
  needs: TWO_MINERS,
  estimate: ({ nodes }) => ({ chainSeconds: 80, realSeconds: 2 * nodes.length + 10 }),
  async run(net, context) {
    // Only full nodes report an abandoned branch.
    const full = listFull(context);
    for (const name of full) await restartWith(net, context, name, { chain: { reorgDepth: REORG_DEPTH } });
    await context.waitOneTip({ limitMs: LIMIT_MS });

    const minority = draw(context.rng, context.miners, Math.max(1, Math.round(0.4 * context.miners.length)));
    const sides = [minority, full.filter((name) => !minority.includes(name))];
    const countReports = (name: string) => readSummaries(folderOf(context, name).abandoned).length;
    const earlier = new Map(full.map((name) => [name, countReports(name)]));

    const conclude = (name: string, held: boolean, evidence: string): void =>
      context.conclude(name, {
        observed: 1,
        evidence,
        failure: !held && `not within ${LIMIT_MS / 1000} s`,
        nodes: minority,
      });

    await net.partition([minority]);
    const height = (await context.topHeight()) + 2 * REORG_DEPTH;
    const witnesses = net.nodes.filter(({ name }) => sides.some(([first]) => first === name));
    const haveGrown = await context.waitUntil(heightEverywhere(witnesses, height), LIMIT_MS);
    conclude('the chain goes on', haveGrown, `both sides reached block ${height}`);

    await net.heal();
    context.figures.oneTipMs.push(...(await context.waitOneTip({ limitMs: LIMIT_MS })).values());

    const findLosers = () =>
      sides.find((side) => side.every((name) => countReports(name) > earlier.get(name)!));
    const reported = async () => ({ awaited: findLosers() === undefined ? 'the reports' : null });
    const haveReported = await context.waitUntil(reported, LIMIT_MS);
    conclude(
      'every node of the losing side reports its abandoned branch',
      haveReported,
      `${findLosers()?.length} reports`,
    );
  },
};
