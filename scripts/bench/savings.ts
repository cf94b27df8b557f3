/** Whether members save money: one day of the full simulation and 30 days of the market alone, per preset and seed. */

import { createGenesisState } from '../../node/chain/consensus/genesis.ts';
import { ASK, BID } from '../../node/chain/market/clearing/interface.ts';
import { sharingCostNanoEur, tradeCostNanoEur } from '../../node/chain/market/sharing/savings.ts';
import { stepsPerDay } from '../../node/chain/market/windows.ts';
import { createObjectiveRegulator } from '../../node/daemon/roles/policy/objective-regulator.ts';
import { createHouseholdRun } from '../../node/lab/simulation/engine/household-run.ts';
import { runRegulated } from '../../node/lab/studies/community/regulated-run.ts';
import { floorHashesPerSecond, homesOf } from '../../node/lab/studies/community/run.ts';
import { communityOf } from '../../node/lab/studies/community/simulated-community.ts';
import {
  genesisUnder,
  knowledgeOf,
  pricingOf,
  studyCommunity,
} from '../../node/lab/studies/market/community.ts';
import { runStudy } from '../../node/lab/studies/market/run.ts';
import { flowOf, runBlocks } from '../../node/lab/studies/market/runner.ts';
import { collectFrom } from '../../node/outputs/reports/chain/collect.ts';
import { pricedSteps } from '../../node/outputs/reports/chain/kpis.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import { assert } from '../../node/platform/util/errors.ts';
import { deriveSeed } from '../../node/platform/util/rng.ts';
import { sumBy } from '../../node/platform/util/sums.ts';
import { createTally, type Tally } from './savings-tally.ts';

const DAYS = 30;

/** The community, network, regulator and seeds of `simulate run`. */
async function fullDay(name: string, seed: string): Promise<Tally> {
  const community = communityOf(name, seed);
  const { preset, document, nodes } = community;
  const { genesis } = document;
  const hashesPerSecond = floorHashesPerSecond(preset);
  const run = await createHouseholdRun({
    seed: deriveSeed(BigInt(seed), 'simulation'),
    document,
    nodes,
    hashesPerSecond,
  });
  const steps = stepsPerDay(genesis);
  const { result } = await runRegulated(run, community, { steps, signal: new AbortController().signal });
  assert(result.ok, `${name}, seed ${seed}: ${result.detail}`);
  const height = run.simulation.machines[0]!.core!.chain.tip().height;
  const { name: url, call } = run.nodes[0]!;
  const data = await collectFrom({ url, call }, { height, steps });
  const settled = pricedSteps(data, await homesOf(run, community, data, {}));
  assert(settled.length === steps, `${name}, seed ${seed}: only ${settled.length} steps were settled`);
  const tally = createTally(genesis.members.length);
  for (const step of settled) tally.add(step);
  return tally;
}

async function marketDays(preset: string, seed: string, days: number): Promise<Tally> {
  const steps = days * stepsPerDay(communityOf(preset, seed).document.genesis);
  const community = studyCommunity({ preset, seed, steps, config: null, protectMembers: true });
  const knowledge = knowledgeOf(community, { forecast: undefined, sizing: undefined, battery: undefined });
  const genesis = genesisUnder(community, { rule: null, policy: null, grantNanoEur: 0n });
  const tally = createTally(genesis.members.length);
  await runStudy({
    ...community,
    ...knowledge,
    genesis,
    pricing: pricingOf(community, null),
    regulator: createObjectiveRegulator(genesis),
    replay: false,
    onStep: tally.add,
  });
  return tally;
}

/** Joint gain of members 0 and 1, who take turns to sell each other 1 kWh that no meter sees, with money in the fund. */
function roundTripEur(preset: string, seed: string): number {
  const community = studyCommunity({ preset, seed, steps: 1, config: null, protectMembers: true });
  const genesis = genesisUnder(community, { rule: null, policy: null, grantNanoEur: 5_000_000_000n });
  const blocks = runBlocks(genesis, createGenesisState(genesis), {
    steps: stepsPerDay(genesis),
    observation: () => ({ temperatureCentiC: 2000, wholesaleMicroEurPerKwh: 100_000 }),
    orders: (step) =>
      [step, step + 1].map((turn) => ({
        side: turn % 2 === 0 ? BID : ASK,
        energyWh: 1000,
        limitMicroEurPerKwh: turn % 2 === 0 ? 200_000 : 50_000,
      })),
    deliver: () => genesis.members.map(() => flowOf({ loadWh: 0, pvWh: 0 }, 0, 0)),
  });
  let gain = 0n;
  for (const { receipts } of blocks) {
    for (const trade of receipts.trades) gain -= tradeCostNanoEur(trade, 0) + tradeCostNanoEur(trade, 1);
    // Every member gets the refund, whether it trades or not.
    for (const line of receipts.settlements) {
      if (line.member < 2 && line.sharing) gain -= sharingCostNanoEur(line) + line.sharing.refundNanoEur;
    }
  }
  return Number(gain) / 1e9;
}

const percent = (part: number, whole: number) =>
  whole === 0 ? 'none' : `${((100 * part) / whole).toFixed(1)} %`;

function notWorse(runs: readonly Tally[], key: 'savedNanoEur' | 'meteredNanoEur'): string {
  const savings = runs.flatMap(({ members }) => members.map((member) => Number(member[key]) / 1e9));
  const count = savings.filter((eur) => eur >= 0).length;
  return `${percent(count, savings.length)} (${count} of ${savings.length}; lowest EUR ${Math.min(...savings).toFixed(3)})`;
}

function rowsOf(days: readonly Tally[], months: readonly Tally[], roundTrips: readonly number[]) {
  const total = (key: keyof Tally['totals']) => sumBy(days, ({ totals }) => totals[key]);
  const saved = (runs: readonly Tally[]) => {
    const members = runs.flatMap((run) => run.members);
    const eur = (key: 'savedNanoEur' | 'storageNanoEur') =>
      sumBy(members, (member) => Number(member[key])) / 1e9 / runs.length;
    const cash = eur('savedNanoEur');
    return `EUR ${cash.toFixed(2)} (${(cash + eur('storageNanoEur')).toFixed(2)} counting the final charge)`;
  };
  return [
    ['No worse off than stand-alone, one day', '>= 95 %', notWorse(days, 'savedNanoEur')],
    ['The same on metered flows', '>= 95 %', notWorse(days, 'meteredNanoEur')],
    [`No worse off than stand-alone, ${DAYS} days`, '100 %', notWorse(months, 'savedNanoEur')],
    ['Bought and resold by the grid', '0 Wh', `${total('resoldWh')} Wh`],
    ['Sold ahead and really exported', '>= 85 %', percent(total('exportedWh'), total('soldWh'))],
    ['Shared energy agreed ahead', '>= 50 %', percent(total('agreedWh'), total('sharedWh'))],
    ['Steps with trade, by seed', '>= 18 of 24', days.map(({ totals }) => totals.tradingSteps).join(' ')],
    ['Best gain from trading back and forth', '<= 0', `EUR ${Math.max(...roundTrips).toFixed(3)}`],
    ['Mean shared energy, one day', '', `${(total('sharedWh') / 1000 / days.length).toFixed(1)} kWh`],
    ['Mean saving of all members, one day', '', saved(days)],
    [`Mean saving of all members, ${DAYS} days`, '', saved(months)],
  ].map(([figure, target, measured]) => ({ figure, target, measured }));
}

export async function benchSavings(options: {
  json: boolean;
  presets: string[];
  seeds: string[];
}): Promise<void> {
  const { json, presets, seeds } = options;
  if (!seeds.every((seed) => /^\d+$/.test(seed)))
    throw new Error('--seeds takes whole numbers, such as 1,2,3');
  await installHasher();
  for (const preset of presets) {
    const days: Tally[] = [];
    const months: Tally[] = [];
    for (const seed of seeds) {
      days.push(await fullDay(preset, seed));
      months.push(await marketDays(preset, seed, DAYS));
      const [day, month] = [days, months].map((runs) => notWorse(runs, 'savedNanoEur'));
      process.stderr.write(`${preset} up to seed ${seed}: one day ${day}, ${DAYS} days ${month}\n`);
    }
    const rows = rowsOf(
      days,
      months,
      seeds.map((seed) => roundTripEur(preset, seed)),
    );
    const table = rows
      .map(({ figure, target, measured }) => `| ${figure} | ${target} | ${measured} |\n`)
      .join('');
    process.stdout.write(
      json
        ? `${JSON.stringify({ preset, seeds, rows })}\n`
        : `| Figure | Target | ${preset} |\n| --- | --- | --- |\n${table}`,
    );
  }
}
