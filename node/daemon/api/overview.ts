import type { StepOutcome } from '../../chain/accounting/step-outcome.ts';
import { notStoredError } from '../../chain/core/light/proven-state.ts';
import { calendarMs, stepsPerDay } from '../../chain/market/windows.ts';
import { accountName, computeBalanceNanoEur, FUND } from '../../chain/protocol/accounts.ts';
import { sum } from '../../platform/util/sums.ts';
import { genesisOf, type NodeAccess } from '../access/node-access.ts';
import type { Params, Result } from '../rpc/schema/methods.ts';
import { TERMS } from '../store/chain/index/terms.ts';
import { findBlocks, findFirstHeightOfStep } from './history/branch.ts';
import { narrowToMember, readOutcomes } from './history/outcomes.ts';
import { combineSums, describeOutcome, type Sums } from './history/sums.ts';
import { openView, type View } from './history/view.ts';
import { limitToRun, type Queries, requireAccount } from './queries.ts';
import { type HomeReader, readSimulatedHomes } from './simulated-homes.ts';

const UNKNOWN = { sharedWh: null, gridWh: null, loadWh: null, pvWh: null, batteryWh: null };

/** Sums a step's energy flows. Load, PV and battery are those of the known homes, and the others are counted. */
function describeEnergy({ step, sharedWh, members }: StepOutcome, homeOf: HomeReader | null) {
  const gridWh = sum(members.map((own) => own.netImportWh - Math.sign(own.netImportWh) * own.sharedWh));
  const homes = members.flatMap(({ member, netImportWh }) => {
    const home = homeOf?.(accountName(member), step);
    return home ? { chargedWh: netImportWh - home.loadWh + home.pvWh, ...home } : [];
  });
  const unknownHomes = members.length - homes.length;
  if (homes.length === 0 && unknownHomes > 0) return { ...UNKNOWN, sharedWh, gridWh };

  return {
    sharedWh,
    gridWh,
    loadWh: sum(homes.map((home) => home.loadWh)),
    pvWh: sum(homes.map((home) => home.pvWh)),
    batteryWh: sum(homes.map((home) => -home.chargedWh)),
    ...(unknownHomes > 0 && { unknownHomes }),
  };
}

/** The figures of a step that only the whole community has. */
function describeCommunityStep({ step, community, members }: StepOutcome, homeOf: HomeReader | null) {
  if (community === undefined) return {};

  const { p2pWh, rates } = community;
  const ownUsesWh = members.flatMap(({ member, netImportWh }) => {
    const home = homeOf?.(accountName(member), step);
    return home ? Math.max(0, home.loadWh - Math.max(0, netImportWh)) : [];
  });
  const { importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh, sharedRewardMicroEurPerKwh } = rates;

  return {
    tiers: { ownWh: ownUsesWh.length === 0 ? null : sum(ownUsesWh), p2pWh },
    rates: { importLevyMicroEurPerKwh, exportLevyMicroEurPerKwh, sharedRewardMicroEurPerKwh },
  };
}

function findLargestLossNanoEur({ members }: Sums, member: number | null): bigint {
  const losses = (member === null ? Object.values(members) : [members[member]]).map(
    (own) => -(own?.savingNanoEur ?? 0n),
  );
  return losses.reduce((largest, loss) => (loss > largest ? loss : largest), 0n);
}

/** Chooses the steps to show: by default the latest day, which on a new chain is its first. */
function chooseSteps(access: NodeAccess, view: View, { toStep, steps }: Params<'community_getOverview'>) {
  const length = steps ?? stepsPerDay(genesisOf(access));
  const lastStep = toStep ?? limitToRun(access, Math.max(view.state.market().nextToSettle, length) - 1);
  return { fromStep: Math.max(0, lastStep - length + 1), toStep: lastStep };
}

/**
 * Returns the outcome of all stored steps, and the energy of each chosen step. Throws PROSUMER_NOT_FOUND,
 * LIGHT_DISABLED.
 */
export async function getOverview(
  queries: Queries,
  params: Params<'community_getOverview'>,
): Promise<Result<'community_getOverview'>> {
  const { access } = queries;
  const genesis = genesisOf(access);
  const member = params.member === undefined ? null : requireAccount(access, params.member);

  // A light node has only its own member's receipts, which would pass for the whole community's.
  const isLight = access.config.roles.includes('light');
  if (isLight && (member === null || member !== access.config.member)) {
    throw notStoredError("other members' accounts");
  }

  const view = await openView(queries);
  const { firstStep } = view.base;
  const end = access.ending?.run ? (await view.boundary(view.lastStep + 1)).sums : (await view.totals()).sums;
  const sums = combineSums(end, (await view.boundary(firstStep)).sums, -1);

  const { fromStep, toStep } = chooseSteps(access, view, params);
  const from = await findFirstHeightOfStep(access, Math.max(firstStep, fromStep), view.tip);
  const latest = new Map<number, StepOutcome>();
  for await (const node of findBlocks(access, TERMS.results, { from }, view.tip)) {
    const all = (await readOutcomes(queries, node, view.policies)).filter(({ step }) => step >= firstStep);
    for (const settled of member === null ? all : narrowToMember(all, member))
      latest.set(settled.step, settled);

    // Steps settle in order.
    if (all.some(({ step }) => step >= toStep)) break;
  }

  const simulated = await readSimulatedHomes(access);
  const day = Array.from({ length: toStep - fromStep + 1 }, (_, i) => {
    const step = fromStep + i;
    const settled = latest.get(step);

    // A caller that did not ask for a partial sum would take it for the whole community's.
    const isWhole = settled?.members.every((own) => simulated?.(accountName(own.member), step));
    const homeOf = isWhole || params.partial ? simulated : null;

    return {
      step,
      calendarMs: calendarMs(genesis, step),
      ...(settled ? describeEnergy(settled, homeOf) : UNKNOWN),
      ...(settled && member !== null && { netImportWh: settled.members[0]!.netImportWh }),
      ...(settled && describeCommunityStep(settled, homeOf)),
    };
  });

  const outcome = describeOutcome(sums, member);
  const fund = isLight ? null : view.state.systemBalance(FUND);
  return {
    outcome,
    largestLossNanoEur: outcome.savingNanoEur === null ? null : String(findLargestLossNanoEur(sums, member)),
    fundNanoEur: fund === null ? null : String(computeBalanceNanoEur(fund)),
    day,
    asOf: view.asOf,
  };
}
