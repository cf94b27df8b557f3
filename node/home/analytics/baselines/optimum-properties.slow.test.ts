import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createRng } from '../../../platform/util/rng.ts';
import type { BaselineStep } from './baseline.ts';
import { optimum } from './optimum.ts';
import { communities, plainStep } from './testing/markets.ts';
import { welfareNanoEur } from './welfare.ts';

const solved = (step: BaselineStep) => welfareNanoEur(step, optimum(step, createRng(0n)).trades);

const limitOf = (step: BaselineStep, row: number) => {
  const { netWh, valueMicroEurPerKwh } = step.members[row]!;
  return valueMicroEurPerKwh ?? (netWh > 0 ? step.gridBuyMicroEurPerKwh : step.gridSellMicroEurPerKwh);
};

/**
 * The primal: a transportation problem between every seller and every buyer, solved by cancelling negative cycles
 * (Klein 1967) in the residual graph, found by Bellman-Ford from all nodes at once. A source and a sink hold what does
 * not trade. Zones affect only the fee of a pair.
 */
function transportWelfare(step: BaselineStep): number {
  const rows = [...step.members.keys()];
  const sellers = rows.filter((row) => step.members[row]!.netWh < 0);
  const buyers = rows.filter((row) => step.members[row]!.netWh > 0);
  const fees = step.tariff.feeMicroEurPerKwh;
  const arcs: { from: number; to: number; roomWh: number; cost: number }[] = [];
  const arc = (from: number, to: number, roomWh: number, cost: number) =>
    arcs.push({ from, to, roomWh, cost }, { from: to, to: from, roomWh: 0, cost: -cost });
  const hub = step.members.length;
  for (const seller of sellers) arc(hub, seller, -step.members[seller]!.netWh, limitOf(step, seller));
  for (const buyer of buyers) arc(buyer, hub, step.members[buyer]!.netWh, -limitOf(step, buyer));
  for (const seller of sellers) {
    for (const buyer of buyers) {
      const [from, to] = [step.members[seller]!.zone, step.members[buyer]!.zone];
      arc(seller, buyer, Infinity, from === to ? 0 : fees[from]! + fees[to]!);
    }
  }
  let welfare = 0;
  for (;;) {
    const distance = new Array<number>(hub + 1).fill(0);
    const via = new Array<number>(hub + 1).fill(-1);
    let changed = -1;
    for (let round = 0; round <= hub; round++) {
      changed = -1;
      for (const [i, { from, to, roomWh, cost }] of arcs.entries()) {
        if (roomWh === 0 || distance[from]! + cost >= distance[to]!) continue;
        distance[to] = distance[from]! + cost;
        via[to] = i;
        changed = to;
      }
    }
    if (changed === -1) return welfare;
    let node = changed;
    for (let i = 0; i <= hub; i++) node = arcs[via[node]!]!.from;
    const cycle: number[] = [];
    for (let at = node; cycle.length === 0 || at !== node; at = arcs[via[at]!]!.from) cycle.push(via[at]!);
    const wh = Math.min(...cycle.map((i) => arcs[i]!.roomWh));
    for (const i of cycle) {
      arcs[i]!.roomWh -= wh;
      arcs[i ^ 1]!.roomWh += wh;
      welfare -= wh * arcs[i]!.cost;
    }
  }
}

/**
 * The dual by brute force: the least sum of what orders would gain at zone prices that differ from a hub price by at
 * most the zone's fee. Integer data have an integer dual solution, so trying integers is exhaustive.
 */
function dualWelfare(step: BaselineStep, prices: readonly number[]): number {
  const gain = (zone: number, price: number) =>
    step.members.reduce((sum, { netWh, zone: home }, row) => {
      if (home !== zone) return sum;
      const margin = netWh > 0 ? limitOf(step, row) - price : price - limitOf(step, row);
      return sum + Math.abs(netWh) * Math.max(0, margin);
    }, 0);
  const atHub = prices.map((hub) =>
    step.tariff.feeMicroEurPerKwh.reduce((sum, fee, zone) => {
      const near = Array.from({ length: 2 * fee + 1 }, (_, i) => gain(zone, hub - fee + i));
      return sum + Math.min(...near);
    }, 0),
  );
  return Math.min(...atHub);
}

const PRICES = Array.from({ length: 41 }, (_, i) => i - 15);

describe('the optimum', () => {
  it('equals that of the linear programme: a transportation solver bounds it below, its dual above', async () => {
    let gains = 0;
    let crossings = 0;
    await fc.assert(
      fc.property(communities({ fees: true, values: true }), (step) => {
        const welfare = Number(solved(step));
        expect(welfare).toBe(transportWelfare(step));
        expect(welfare).toBe(dualWelfare(step, PRICES));
        if (welfare > 0) gains++;
        if (optimum(step, createRng(0n)).networkFeesNanoEur > 0n) crossings++;
      }),
      { numRuns: 1_000 },
    );
    expect(gains).toBeGreaterThan(300);
    expect(crossings).toBeGreaterThan(50);
  });

  it('takes the best pairs and bills them at the zone prices', () => {
    const step = plainStep([], {
      members: [
        { member: 0, netWh: 10, zone: 0, valueMicroEurPerKwh: 290 },
        { member: 1, netWh: 10, zone: 0, valueMicroEurPerKwh: 150 },
        { member: 2, netWh: -10, zone: 1, valueMicroEurPerKwh: 110 },
        { member: 3, netWh: -10, zone: 1, valueMicroEurPerKwh: 140 },
      ],
      tariff: { feeMicroEurPerKwh: [20, 10] },
    });
    const outcome = optimum(step, createRng(0n));
    // At the hub: bids 270 and 130 meet asks 120 and 150: 10 Wh at 140, 30 of them the legs.
    expect(outcome.trades).toEqual([
      { seller: 2, buyer: 0, energyWh: 10, priceMicroEurPerKwh: 130, feeNanoEur: 300n },
    ]);
    expect(outcome.members.map((member) => member.costNanoEur)).toEqual([1_600n, 3_000n, -1_300n, -1_000n]);
    expect(welfareNanoEur(step, outcome.trades)).toBe(1_500n);
  });
});
