/** Batteries behind a main meter, for simulations that know only whole steps: where the nodes' controllers settle. */

import type { HomeResult } from '../household/step.ts';
import type { Following, Leeway } from './interface.ts';

/** A home before a step is delivered. */
export interface HomePreview {
  readonly following: Following | undefined;
  readonly storedWh: number;
  /** The step under the present plan. */
  readonly planned: HomeResult;
}

interface Follower {
  readonly following: Following;
  readonly leeway: Leeway;
  gridWh: number;
  flowWh: number;
}

const keepWithin = ({ leastWh, mostWh }: Leeway, wh: number): number =>
  Math.max(leastWh, Math.min(mostWh, wh));

/** Divides `mainWh` by capacity, moving each set-point at most to `limitWh`. Returns what is left. */
function cancelFlow(followers: readonly Follower[], mainWh: number, limitWh: number): number {
  const sign = Math.sign(mainWh);
  const moves = followers
    .map((follower) => {
      const { leeway, flowWh } = follower;
      const endWh = keepWithin(leeway, limitWh);
      return { follower, endWh, share: leeway.share, roomWh: sign * (flowWh - leeway.predictFlowWh(endWh)) };
    })
    .filter(({ roomWh }) => roomWh > 0)
    .sort((a, b) => a.roomWh / a.share - b.roomWh / b.share);

  let shares = moves.reduce((sum, { share }) => sum + share, 0);
  let leftWh = mainWh;
  for (const { follower, endWh, share, roomWh } of moves) {
    const { leeway, flowWh } = follower;
    const partWh = Math.round((leftWh * share) / shares);
    follower.gridWh = sign * partWh >= roomWh ? endWh : keepWithin(leeway, flowWh - partWh);
    follower.flowWh = leeway.predictFlowWh(follower.gridWh);
    leftWh += follower.flowWh - flowWh;
    shares -= share;
  }
  return leftWh;
}

/** Sets each battery's flow for a step that is about to be delivered. */
export function followMainMeter(step: number, homes: readonly HomePreview[]): void {
  const followers: Follower[] = [];
  let mainWh = 0;
  for (const { following, storedWh, planned } of homes) {
    const netLoadWh = planned.loadWh - planned.pvWh - planned.curtailedWh;
    const leeway = following?.findLeeway(step, { storedWh, netLoadWh });
    if (!following || !leeway) {
      mainWh += planned.importWh - planned.exportWh;
      continue;
    }

    const gridWh = keepWithin(leeway, leeway.plannedWh);
    const flowWh = leeway.predictFlowWh(gridWh);
    followers.push({ following, leeway, gridWh, flowWh });
    mainWh += flowWh;
  }

  // Batteries that add to the flow stop first, so that one does not charge another.
  const leftWh = cancelFlow(followers, mainWh, 0);
  if (leftWh !== 0) cancelFlow(followers, leftWh, -leftWh * Number.POSITIVE_INFINITY);

  for (const { following, gridWh } of followers) following.follow(step, gridWh);
}
