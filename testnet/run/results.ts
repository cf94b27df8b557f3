/** Checks a finished testnet run and writes its result files. It reads everything over RPC. */

import { localeOf } from '../../node/chain/protocol/locale.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import { BPS_ONE } from '../../node/chain/protocol/units.ts';
import type { RpcCall } from '../../node/daemon/rpc/client-pool.ts';
import { tallyFlows } from '../../node/home/analytics/kpi/regulation.ts';
import { memberNames } from '../../node/inputs/community/file/plan.ts';
import { buildGenesis } from '../../node/inputs/community/genesis.ts';
import { loadPublishedPrices } from '../../node/inputs/community/prices.ts';
import { writeOutFiles } from '../../node/lab/studies/market/files.ts';
import { modelsOf, withBaseline } from '../../node/lab/studies/savings/chain-baseline.ts';
import {
  blockchainCsv,
  listPowers,
  type MinerPower,
} from '../../node/outputs/reports/chain/blockchain-csv.ts';
import { type ChainData, collectFrom, type NodeAddress } from '../../node/outputs/reports/chain/collect.ts';
import { prosumerCsv, type StepCalendar } from '../../node/outputs/reports/chain/csv.ts';
import { askCalendar } from '../../node/outputs/reports/chain/export.ts';
import { homesCheck } from '../../node/outputs/reports/chain/homes.ts';
import { kpisCsv, pricedSteps, type RunKpis, runKpis } from '../../node/outputs/reports/chain/kpis.ts';
import { auditProofs, type ProofAudit, proofCheck } from '../../node/outputs/reports/chain/kpis-proofs.ts';
import { askReferences } from '../../node/outputs/reports/chain/kpis-queries.ts';
import { type Expired, findMissing, lostCheck } from '../../node/outputs/reports/chain/lost.ts';
import {
  meanBlockMsOf,
  type Summary,
  type SummaryInput,
  summarise,
  summaryLines,
  type Usage,
} from '../../node/outputs/reports/chain/summary.ts';
import { type Check, settlementCheck, type Verdict } from '../../node/outputs/reports/chain/verdict.ts';
import { checkLine, closingLines } from '../../node/outputs/reports/closing.ts';
import {
  memberEnds,
  outcomeOf,
  postponedCharging,
  withUnusedEnergy,
} from '../../node/outputs/reports/outcome.ts';
import { objectiveChanges, regulatorReportOf, sumPayments } from '../../node/outputs/reports/regulator.ts';
import { feederCheck } from '../checks/feeder.ts';
import { createPatientCalls, mapNodes } from '../checks/patient-call.ts';
import { readingsLine } from '../checks/readings.ts';
import {
  askRecords,
  listExpired,
  measurePropagationMs,
  type RunRecords,
  recordsCheck,
} from '../checks/records.ts';
import { type StaleFigures, staleCheck } from '../checks/stale.ts';
import { startCheck } from '../checks/start.ts';
import { verifyTestnet } from '../checks/verify.ts';
import { usageLines } from '../launcher/usage.ts';
import { askPolicyReport } from './policy.ts';
import type { RunOutput, Watch } from './watch.ts';

/** Of the testnet's folder, only the result files are written; nothing in it is read. */
export interface FinishedRun
  extends Pick<Watch, 'testnet' | 'addresses' | 'preset' | 'steps' | 'measureEffect'> {
  output: Pick<RunOutput, 'line' | 'isVerbose'>;
  /** See `Outcome`. */
  unknownTariffs?: number;
  startOptions: { signal: AbortSignal };
}

type CallAt = (url: string) => RpcCall;

/** A node that replays its chain under another policy executes it twice. */
const REPLAY_LIMIT_MS = 600_000;

/** Declared hash powers, as reported by the miners. */
async function askPowers(
  { preset }: FinishedRun,
  full: readonly NodeAddress[],
  callAt: CallAt,
): Promise<MinerPower[]> {
  const infos = await mapNodes(full, ({ url }) => callAt(url)('mining_getInfo', {}));
  return listPowers(infos, preset.params.hashUnit);
}

/** Reads the chain from the first node that can show all of it. */
async function collect(
  { addresses, steps }: FinishedRun,
  verdict: Verdict,
  callAt: CallAt,
): Promise<ChainData | null> {
  for (const { name, height } of verdict.nodes.filter(({ verified, isLight }) => verified && !isLight)) {
    const { url } = addresses.find((address) => address.name === name)!;
    const data = await collectFrom({ url, call: callAt(url) }, { height, steps });
    if (data.complete) return data;
  }
  return null;
}

const NO_DATA: ChainData = {
  url: '',
  blocks: [],
  orders: [],
  trades: [],
  clearings: [],
  settlements: [],
  feederChecks: [],
  emptyRanges: [],
  prosumers: [],
  complete: false,
};

/** What was read from the nodes. */
interface Evidence extends RunRecords {
  genesis: Genesis;
  verdict: Verdict;
  /** Null if no node returned the full chain. */
  data: ChainData | null;
  powers: MinerPower[];
  /** Expired transactions that are in no block. */
  missing: Expired[];
  audit: ProofAudit | null;
  calendar: StepCalendar;
  callAt: CallAt;
}

async function gatherEvidence(run: FinishedRun, restartLimitMs: number): Promise<Evidence> {
  const {
    testnet: { manifest },
    steps,
    addresses,
    startOptions: { signal },
  } = run;
  // Read first: the verification slows a running chain, which would show in its stale blocks and delays.
  const records = await askRecords(
    { manifest, steps },
    addresses,
    createPatientCalls({ signal, restartLimitMs }),
  );
  const verdict = await verifyTestnet(addresses, signal, restartLimitMs);
  const full = addresses.filter(({ isLight }, i) => !isLight && verdict.nodes[i]!.peerId !== null);

  const callAt = createPatientCalls({ signal, restartLimitMs }, REPLAY_LIMIT_MS);
  const powers = await askPowers(run, full, callAt);
  const data = await collect(run, verdict, callAt);

  const call = callAt((data ?? full[0] ?? addresses[0]!).url);
  const hasPolicyFile = manifest.policyFile !== undefined;
  const missing = await findMissing(call, listExpired(records.nodes), { ...data, hasPolicyFile });
  const audit = data === null ? null : await auditProofs(call, data, () => performance.now());
  const calendar = data === null ? { startMs: 0, stepMs: 0 } : await askCalendar(call);
  return {
    ...records,
    genesis: buildGenesis(manifest),
    verdict,
    data,
    powers,
    missing,
    audit,
    calendar,
    callAt,
  };
}

function measureMining({ nodes, data }: Evidence): StaleFigures {
  return {
    mined: nodes.reduce((sum, { blocksMined }) => sum + blocksMined, 0),
    stale: nodes.reduce((sum, { blocksStale }) => sum + blocksStale, 0),
    propagationMs: measurePropagationMs(nodes),
    meanBlockMs: meanBlockMsOf(data?.blocks ?? []),
  };
}

function runChecks({ testnet: { manifest }, preset, steps }: FinishedRun, evidence: Evidence): Check[] {
  const { genesis, verdict, nodes, flowsOf, missing, audit } = evidence;
  const data = evidence.data ?? NO_DATA;
  // Where the nodes simulate their own homes, no meter reads the feeder.
  const hasFeeder =
    manifest.nodes.some(({ roles }) => roles.includes('network-operator')) &&
    nodes.every(({ deliveries }) => deliveries.length === 0);

  return [
    ...verdict.checks,
    settlementCheck(data, steps),
    startCheck({ genesis, steps }, nodes, data),
    recordsCheck(evidence, data),
    ...(hasFeeder ? [feederCheck(data, manifest)] : []),
    homesCheck(data, flowsOf),
    lostCheck(genesis, data.blocks, missing),
    ...(data.complete ? [proofCheck(audit)] : []),
    staleCheck(
      measureMining(evidence),
      preset.maxStaleBps === undefined ? null : preset.maxStaleBps / BPS_ONE,
    ),
  ];
}

/** `restartLimitMs` is how long to wait for a node that cannot be reached. */
export async function judge(
  run: FinishedRun,
  finished: Check,
  {
    usage,
    clockRate,
    restartLimitMs = 0,
  }: { usage: Usage | null; clockRate: number; restartLimitMs?: number },
): Promise<Summary> {
  const {
    testnet: { manifest },
    preset,
    steps,
    output,
  } = run;
  output.line('Verifying the chain on every node ...');
  const evidence = await gatherEvidence(run, restartLimitMs);
  const { data, verdict } = evidence;

  const publishedPrices = await loadPublishedPrices(preset, manifest);
  const flowsOf =
    data === null
      ? evidence.flowsOf
      : withBaseline(data, { ...evidence, plan: manifest.community, publishedPrices });
  const { kpis, ...findings } = await findingsOf(run, { ...evidence, flowsOf });
  const { mined, stale, propagationMs } = measureMining(evidence);
  const summary = summarise({
    ...findings,
    kpis: kpis?.kpis,
    preset: preset.name,
    seed: manifest.seed,
    steps,
    warmUpDays: manifest.warmUpDays,
    verdict: { nodes: verdict.nodes, checks: [finished, ...runChecks(run, evidence)] },
    data: data ?? NO_DATA,
    blocksMined: mined,
    blocksStale: stale,
    propagationMs,
    usage,
  });
  summary.clockRate = Math.round(100 * clockRate) / 100;

  writeBooks(run, summary, { ...evidence, flowsOf, kpis });
  return summary;
}

/** The run's results for its members. */
async function findingsOf(
  run: FinishedRun,
  { genesis, nodes, data, flowsOf, audit, callAt }: Evidence,
): Promise<
  Pick<SummaryInput, 'customPolicy' | 'outcome' | 'regulator' | 'priceForecasts'> & { kpis: RunKpis | null }
> {
  const { testnet, steps, measureEffect } = run;
  const customPolicy = await askPolicyReport(run, callAt);
  if (data === null) return { customPolicy, outcome: null, kpis: null };

  const models = modelsOf({ genesis, nodes });
  const call = callAt(data.url);
  const asked = await askReferences(call, { steps, stepMs: genesis.params.stepNominalMs });
  const references = { ...asked, ...(audit === null ? {} : { audit }) };
  const kpis = runKpis(data, { genesis, flowsOf, references });
  const settled = pricedSteps(data, { genesis, flowsOf });
  const outcome = withUnusedEnergy(
    outcomeOf(kpis.kpis, localeOf(genesis.policy)),
    memberEnds(genesis, settled, models),
  );
  const changes = objectiveChanges(genesis, data.policies ?? [], steps);
  // The estimate studies the genesis objective, which says little about a run that changed it.
  const effect = changes.length > 0 ? null : ((await measureEffect?.(testnet.manifest)) ?? null);
  const metered = tallyFlows(genesis, models, settled);
  return {
    customPolicy,
    kpis,
    // A testnet's agents do not know when it ends.
    outcome: outcome && {
      ...outcome,
      postponedWh: postponedCharging(settled, models),
      ...(run.unknownTariffs && { unknownTariffs: run.unknownTariffs }),
    },
    regulator: regulatorReportOf({
      genesis,
      customPolicy,
      changes,
      ...sumPayments(settled),
      steps,
      protectMembers: testnet.manifest.protectMembers,
      effect,
      metered,
      sanctions: data.sanctions,
    }),
    priceForecasts: asked.priceForecasts,
  };
}

function writeBooks(
  { testnet, preset, output }: FinishedRun,
  summary: Summary,
  books: Evidence & { kpis: RunKpis | null },
): void {
  const { genesis, flowsOf, powers, kpis, missing, calendar } = books;
  const data = books.data ?? NO_DATA;
  const files = {
    'summary.json': `${JSON.stringify(summary, null, 2)}\n`,
    'prosumer_stats.csv': prosumerCsv(data, calendar, preset.community.pool, {
      flowsOf,
      names: memberNames(testnet.manifest.community),
      genesis,
    }),
    'blockchain_stats.csv': blockchainCsv(data, calendar, powers),
    ...(kpis && { 'kpis.csv': kpisCsv(kpis) }),
  };
  const paths = writeOutFiles(testnet.dir, files);

  const notes = [
    ...(data.complete ? [readingsLine(genesis, data, missing)] : []),
    `Clock: ${summary.clockRate?.toFixed(1)} times real time`,
  ];
  const lines = output.isVerbose ? detailLines(summary, notes, paths) : closingLines(summary, notes);
  for (const line of lines) output.line(line);
}

function detailLines(summary: Summary, notes: readonly string[], paths: readonly string[]): string[] {
  const staleNote =
    '  stale blocks include those of the start, when all miners begin at the lowest difficulty';
  return [
    ...summaryLines(summary),
    ...(summary.blocksStale > 0 ? [staleNote] : []),
    ...notes,
    ...usageLines(summary.usage),
    'Checks',
    ...summary.checks.map(checkLine),
    'Result files',
    ...paths.map((path) => `  ${path}`),
  ];
}
