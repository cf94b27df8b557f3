import type { Span } from '../../../chain/accounting/corrections.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { calendarMs } from '../../../chain/market/windows.ts';
import { accountName } from '../../../chain/protocol/accounts.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { sum } from '../../../platform/util/sums.ts';
import { genesisOf } from '../../access/node-access.ts';
import { readSolarLog, solarWh } from '../../roles/member/solar-log.ts';
import type { HomeEnergy } from '../../rpc/home/document.ts';
import { findFirstHeightOfStep } from '../history/branch.ts';
import { readOutcomes } from '../history/outcomes.ts';
import { readSimulatedHomes } from '../simulated-homes.ts';
import type { Subject } from './months.ts';

interface MeteredStep {
  readonly step: number;
  /** Net of refunded estimates. */
  readonly importWh: number;
  readonly exportWh: number;
  readonly receivedWh: number;
  readonly suppliedWh: number;
}

/** The steps that final blocks up to `height` settled, so that the next request reads only newer blocks. */
interface Progress {
  readonly key: string;
  readonly height: number;
  readonly steps: readonly MeteredStep[];
}

async function readSteps({ queries, view, member }: Subject, node: HeaderNode): Promise<MeteredStep[]> {
  const { receipts } = await queries.walk.receipts(node);
  const lines = receipts.settlements.filter((line) => line.member === member);
  if (lines.length === 0) return [];

  const outcomes = await readOutcomes(queries, node, view.policies);
  return lines.map(({ step, importWh, exportWh, correctedWh }) => {
    const { members } = outcomes.find((outcome) => outcome.step === step)!;
    const { sharedWh } = members.find((own) => own.member === member)!;
    const [receivedWh, suppliedWh] = importWh > exportWh ? [sharedWh, 0] : [0, sharedWh];
    return { step, importWh: importWh - correctedWh, exportWh, receivedWh, suppliedWh };
  });
}

/** The panels' output in these steps, from a local testnet's record or the home's reports; null: unknown. */
async function readPvOutputWh(
  { queries: { access }, member }: Subject,
  steps: readonly MeteredStep[],
): Promise<number | null> {
  const homeOf = await readSimulatedHomes(access);
  if (homeOf !== null) {
    const outputs = steps.flatMap(({ step }) => homeOf(accountName(member), step)?.pvWh ?? []);
    return outputs.length === steps.length ? sum(outputs) : null;
  }

  if (steps.length === 0) return null;
  const startMs = (step: number): number => calendarMs(genesisOf(access), step);
  const samples = readSolarLog(dataFolder(access.dataDir).solar);
  return solarWh(samples, startMs(steps[0]!.step), startMs(steps.at(-1)!.step + 1));
}

/** Computes how much of its panels' output the home kept, or says why that is unknown. */
async function computeOwnSolarUse(
  subject: Subject,
  steps: readonly MeteredStep[],
  exportWh: number,
): Promise<HomeEnergy['sunWh']> {
  if (subject.view.state.member(subject.member).pvWp === 0) return 'no-panels';
  const pvWh = await readPvOutputWh(subject, steps);
  // More export than output: the reports are wrong, or a battery sold energy that it had bought.
  return pvWh === null || pvWh < exportWh ? 'unmeasured' : pvWh - exportWh;
}

export function createEnergyReader(): (subject: Subject, span: Span) => Promise<HomeEnergy> {
  let progress: Progress | null = null;

  return async (subject, { fromStep, untilStep }) => {
    const { queries, view, member } = subject;
    const key = `${member}/${fromStep}`;
    const known =
      progress?.key === key && progress.height <= view.tip.height && progress.height >= view.base.node.height
        ? progress
        : { key, height: (await findFirstHeightOfStep(queries.access, fromStep, view.tip)) - 1, steps: [] };

    // Steps of final blocks are kept for the next request; the others may be reorganised.
    const finalHeight = Math.min(view.tip.height, queries.access.core.chain.finalOnDisk().height);
    const final: MeteredStep[] = [...known.steps];
    const recent: MeteredStep[] = [];
    for await (const node of view.blocks('results', known.height + 1, view.tip.height)) {
      (node.height <= finalHeight ? final : recent).push(...(await readSteps(subject, node)));
    }
    progress = { key, height: Math.max(known.height, finalHeight), steps: final };

    const steps = [...final, ...recent].filter(({ step }) => step >= fromStep && step < untilStep);
    const total = (field: keyof MeteredStep): number => sum(steps.map((step) => step[field]));
    return {
      fromNeighboursWh: total('receivedWh'),
      // The refund of an earlier month's estimates can exceed this month's import.
      fromGridWh: Math.max(0, total('importWh') - total('receivedWh')),
      toNeighboursWh: total('suppliedWh'),
      toGridWh: total('exportWh') - total('suppliedWh'),
      sunWh: await computeOwnSolarUse(subject, steps, total('exportWh')),
    };
  };
}
