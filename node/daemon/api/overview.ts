/** `community_getOverview`. */
import { resolve } from 'node:path';
import type { StepOutcome } from '../../chain/accounting/step-outcome.ts';
import { notStoredError } from '../../chain/core/light/proven-state.ts';
import { calendarMs, stepsPerDay } from '../../chain/market/windows.ts';
import { accountName, FUND } from '../../chain/protocol/accounts.ts';
import { readHomes } from '../../inputs/community/home-flows.ts';
import { sum } from '../../platform/util/sums.ts';
import { genesisOf } from '../access/node-access.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { findBlocks, firstHeightOfStep } from './history/branch.ts';
import { ofMember, outcomesIn } from './history/outcomes.ts';
import { combine, outcomeOf, type Sums } from './history/sums.ts';
import { openView } from './history/view.ts';
import { accountOf, type Queries } from './queries.ts';

const UNKNOWN = { sharedWh: null, gridWh: null, loadWh: null, pvWh: null, batteryWh: null };

/** Load, PV and battery are given only if known for every member, since a partial sum would mislead. */
function energyOf({ step, sharedWh, members }: StepOutcome, homeOf: ReturnType<typeof readHomes> | null) {
  const gridWh = sum(members.map((own) => own.netImportWh - Math.sign(own.netImportWh) * own.sharedWh));
  const homes = members.flatMap(({ member }) => homeOf?.(accountName(member), step) ?? []);
  if (homes.length < members.length) return { ...UNKNOWN, sharedWh, gridWh };

  return {
    sharedWh,
    gridWh,
    loadWh: sum(homes.map((home) => home.loadWh)),
    pvWh: sum(homes.map((home) => home.pvWh)),
    batteryWh: sum(homes.map((home) => -home.chargedWh)),
  };
}

function largestLossNanoEur({ members }: Sums, member: number | null): bigint {
  const losses = (member === null ? Object.values(members) : [members[member]]).map(
    (own) => -(own?.savingNanoEur ?? 0n),
  );
  return losses.reduce((largest, loss) => (loss > largest ? loss : largest), 0n);
}

/** The outcome covers the stored steps. Throws PROSUMER_NOT_FOUND, LIGHT_DISABLED. */
export async function getOverview(
  queries: Queries,
  params: Params<'community_getOverview'>,
): Promise<Result<'community_getOverview'>> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const member = params.member === undefined ? null : accountOf(access, params.member);

  // A light node has only its own member's receipts, which would pass for the whole community's.
  const isLight = access.config.roles.includes('light');
  if (isLight && (member === null || member !== access.config.member)) {
    throw notStoredError("other members' accounts");
  }

  const view = await openView(queries);
  const { nextToSettle } = view.state.market();
  const { firstStep } = view.base;
  const sums = combine((await view.totals()).sums, (await view.boundary(firstStep)).sums, -1);

  const length = stepsPerDay(genesis);
  const from = await firstHeightOfStep(access, Math.max(firstStep, nextToSettle - length), view.tip);
  const latest = new Map<number, StepOutcome>();
  for await (const node of findBlocks(access, TERMS.results, { from }, view.tip)) {
    const all = (await outcomesIn(queries, node, view.policies)).filter(({ step }) => step >= firstStep);
    for (const settled of member === null ? all : ofMember(all, member)) latest.set(settled.step, settled);
  }

  const { lab } = access.config;
  const homeOf = lab === null ? null : readHomes(resolve(access.dataDir, lab));
  const day = Array.from({ length }, (_, i) => {
    const step = Math.max(0, nextToSettle - length) + i;
    const settled = latest.get(step);
    return {
      step,
      calendarMs: calendarMs(genesis, step),
      ...(settled ? energyOf(settled, homeOf) : UNKNOWN),
    };
  });

  const outcome = outcomeOf(sums, member);
  const fund = isLight ? null : view.state.systemBalance(FUND);
  return {
    outcome,
    largestLossNanoEur: outcome.savingNanoEur === null ? null : String(largestLossNanoEur(sums, member)),
    fundNanoEur: fund === null ? null : String(fund.creditNanoEur - fund.debitNanoEur),
    day,
    asOf: view.asOf,
  };
}
