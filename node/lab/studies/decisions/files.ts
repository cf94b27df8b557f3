/** Writes a run's `decisions.csv` and `negotiation.json` from the homes' records, one step at a time. */

import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { readDecisionFile } from '../../../daemon/roles/member/decision-file.ts';
import { addTradeIds, type NegotiatedTrade } from '../../../daemon/roles/member/decision-trades.ts';
import { suspendsIn } from '../../../home/analytics/kpi/sanctions.ts';
import { groupByStep } from '../../../outputs/reports/chain/steps.ts';
import { yieldToSignal } from '../../../platform/time/yield.ts';
import { sumBy } from '../../../platform/util/sums.ts';
import { type FinishedChain, listMemberNames } from '../chain-results.ts';
import { jsonText, streamOutFiles } from '../market/files.ts';
import { DECISIONS_HEADER, formatStepDecisions, type HomeStep } from './csv.ts';
import { describeNegotiatedTrade, findLargestTrade } from './negotiation.ts';

type RecordedRun = Pick<FinishedChain, 'data' | 'calendar' | 'steps' | 'community' | 'nodes' | 'signal'>;

/** Reads a home's steps in ascending order; null for a step in which it was no member. */
type ReadStep = (step: number, trades: readonly NegotiatedTrade[]) => HomeStep | null;

const sumTradedWh = (home: string, trades: readonly NegotiatedTrade[]): number =>
  sumBy(trades, ({ seller, buyer, energyWh }) => (seller === home || buyer === home ? energyWh : 0));

function openRecord(
  home: string,
  path: string,
  { memberChanges = [], sanctions = [] }: RecordedRun['data'],
): ReadStep {
  const ownSanctions = sanctions.filter(({ member }) => member === home);
  const records = readDecisionFile(path);
  let next = records.next().value;

  const [joined, left] = ['joined', 'left'].map((kind) =>
    memberChanges.find((change) => change.member === home && change.kind === kind),
  );
  const fromStep = joined === undefined ? 0 : (next?.step ?? joined.step);

  return (step, trades) => {
    while (next !== undefined && next.step < step) next = records.next().value;
    if (step < fromStep || (left !== undefined && step >= left.step)) return null;

    const sanction = ownSanctions.findLast((each) => suspendsIn(each, step));
    const suspension = sanction && { ...sanction, tradedWh: sumTradedWh(home, trades) };
    if (next?.step !== step)
      return { home, suspension, isWhole: false, plan: null, negotiations: [], hasOwnTariff: false };
    return { ...next, home, suspension, negotiations: addTradeIds(home, next.negotiations, trades) };
  };
}

/**
 * Returns the paths that it wrote, and removes the file of an earlier run that this one lacks. Throws OUT_FOLDER.
 *
 * `records` has the path of each home's record by member id, and is empty if they are out of reach. Without
 * `showsOwnTariffs`, `negotiation.json` leaves out the plan and the reasons of a home with its own tariff.
 */
export async function writeDecisionFiles(
  folder: string,
  run: RecordedRun,
  records: ReadonlyMap<string, string>,
  { showsOwnTariffs = false } = {},
): Promise<string[]> {
  const { data, calendar } = run;
  const names = listMemberNames(run);
  const readers = [...records].map(([home, path]) => openRecord(home, path, data));
  const negotiated = groupByStep(data.trades.filter(({ kind }) => kind === 'P2P'));
  const largest = findLargestTrade(data);

  const { paths } = await streamOutFiles(folder, async (write) => {
    if (records.size > 0) write('decisions.csv', DECISIONS_HEADER);

    for (let step = 0; step < run.steps; step++) {
      await yieldToSignal(run.signal);
      const homes = readers.flatMap((read) => read(step, negotiated.get(step) ?? []) ?? []);
      if (homes.length > 0) write('decisions.csv', formatStepDecisions(step, homes, { calendar, names }));
      if (step === largest?.step)
        write(
          'negotiation.json',
          jsonText(describeNegotiatedTrade(largest, homes, run, { showsOwnTariffs })),
        );
    }
  });

  if (records.size === 0) rmSync(join(folder, 'decisions.csv'), { force: true });
  if (largest === undefined) rmSync(join(folder, 'negotiation.json'), { force: true });
  return paths;
}
