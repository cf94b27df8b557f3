/** Handlers of the `lab_*` methods that a report reads. Names, own tariffs and measured series need the token. */

import { resolve } from 'node:path';
import { deliveryStartMs, stepAt } from '../../../chain/market/windows.ts';
import { isDecree } from '../../../chain/protocol/kinds.ts';
import { copyForPublic, copyForTestnet } from '../../../inputs/community/file/testnet-copy.ts';
import { METERS, processFolder } from '../../../inputs/community/folder.ts';
import { parseHomeLines, readHomesText, type StepRange } from '../../../inputs/community/home-flows.ts';
import { readHomeModel } from '../../../inputs/community/model-file.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { readNodeConfig } from '../../../inputs/config/layers.ts';
import { readRunningFile } from '../../../inputs/config/running-file.ts';
import { nameStrategy } from '../../../inputs/config/strategy-name.ts';
import { readBugs } from '../../../platform/log/bug-record.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { deriveSeed } from '../../../platform/util/rng.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { hasDevice } from '../../roles/metering/trading-pause.ts';
import type { Talk } from '../../rpc/schema/lab-activity.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { readAutomaticBans } from '../../testnet-support/bans.ts';
import { describeTalk } from '../../testnet-support/decisions.ts';
import { readDescription } from '../../testnet-support/description.ts';
import { listDisturbances } from '../../testnet-support/disturbances.ts';
import { listRollbacks } from '../../testnet-support/final-heights.ts';
import { readIntents } from '../../testnet-support/intents.ts';
import {
  countBlocks,
  createJournalReader,
  type JournalContent,
  MAX_TIPS,
} from '../../testnet-support/journal.ts';
import { listAbsent, readProcessState } from '../../testnet-support/listing.ts';
import { listAttacks, listStopped } from '../../testnet-support/stop-marks.ts';
import { findAccount } from '../queries.ts';

type HomeModel = NonNullable<ReturnType<typeof readHomeModel>>;

type RecordHandlers = Pick<
  RpcHandlers,
  'lab_getTestnet' | 'lab_getRecord' | 'lab_getPolicyResults' | 'lab_getHomes' | 'lab_getActivity'
>;

const METERS_LIMIT_MS = 60_000;
/** These limits keep a response within its size. An outbox holds no more settled writes either. */
const MAX_WRITES = 4096;
const MAX_GOSSIP_PERIODS = 1000;
const MAX_TALKS = 4096;

function withholdPrivate(model: HomeModel): {
  model: HomeModel;
  withheld: Result<'lab_getRecord'>['withheld'];
} {
  const { supplier, series, ...rest } = model;
  const measured = (['loadWh', 'pvWh'] as const).filter((name) => series?.[name] !== undefined);

  return {
    model: { ...rest, ...(series && { series: { ...series, loadWh: undefined, pvWh: undefined } }) },
    withheld: supplier ? ['supplier', ...measured] : measured,
  };
}

/**
 * Describes the testnet as far as the caller may see it. Folders of earlier releases hold the whole community file, so
 * it is filtered again here.
 */
function describeTestnet(access: NodeAccess, hasToken: boolean): Result<'lab_getTestnet'> {
  const { dataDir, config } = access;
  const { manifest, urls, steps = null } = readDescription(dataDir, config.lab);
  const plan = manifest.community;
  const ownTariffs = plan?.file.members.filter(({ tariff }) => tariff !== undefined) ?? [];
  const copy = hasToken ? copyForTestnet : copyForPublic;

  // The chain may have admitted a home after `testnet add` had ended.
  const nodes = manifest.nodes.map((node) =>
    node.joined ? { ...node, member: findAccount(access, node.name) ?? node.member } : node,
  );

  return {
    manifest: { ...manifest, nodes, ...(plan && { community: copy(plan) }) },
    urls: [...urls],
    stopped: config.lab === null ? [] : listStopped(resolve(dataDir, config.lab), manifest.nodes),
    steps,
    withheldTariffs: hasToken ? 0 : ownTariffs.length,
  };
}

function listTips(entries: JournalContent['entries']): Result<'lab_getRecord'>['tips'] {
  return entries.flatMap((entry) => (entry.event === 'tip' ? { hash: entry.hash, atMs: entry.atMs } : []));
}

function readMining(entries: JournalContent['entries']): Pick<Result<'lab_getRecord'>, 'mining'> {
  const mined = entries
    .flatMap((entry) =>
      entry.event === 'mined' ? { height: entry.height, hash: entry.hash, minedMs: entry.atMs } : [],
    )
    .slice(0, MAX_TIPS);
  if (mined.length === 0) return {};

  const finalHeights = entries
    .filter((entry) => entry.event === 'tip')
    .slice(0, MAX_TIPS)
    .flatMap(({ finalHeight: height, atMs }) => (height === undefined ? [] : { height, atMs }))
    .filter(({ height }, i, all) => height !== all[i - 1]?.height);
  return { mining: { mined, finalHeights } };
}

function readRecord(
  { dataDir, config, core }: NodeAccess,
  { entries, damagedLines }: JournalContent,
  { steps, history, hasToken }: Params<'lab_getRecord'> & { hasToken: boolean },
): Result<'lab_getRecord'> {
  const stored = readHomeModel(dataDir, config.feeds);
  const { model, withheld } = stored && !hasToken ? withholdPrivate(stored) : { model: stored, withheld: [] };
  const start = model?.start && { start: { ...model.start, ...(!history && { history: [] }) } };

  return {
    startsMs: entries.flatMap((entry) => (entry.event === 'started' ? entry.atMs : [])),
    household: config.household,
    feedsSeed: config.feeds.seed,
    model: model === undefined ? null : { ...model, ...start },
    withheld,
    damagedLines,
    ...countBlocks(entries, core.stats()),
    // These measure gossip, in which a light node takes no part.
    tips: config.roles.includes('light') ? [] : listTips(entries).slice(0, MAX_TIPS),
    ...readMining(entries),
    expired: entries
      .flatMap((entry) => (entry.event === 'expired' ? entry.transaction : []))
      .filter(({ step }) => step < steps),
    deliveries: entries
      .flatMap((entry) => (entry.event === 'delivered' ? entry.delivery : []))
      .filter(({ step }) => step < steps),
  };
}

/** Finds the data folder of the stopped node `name`, or without a name that of this node. */
function findFolder({ dataDir, config }: NodeAccess, name: string | undefined): string {
  return name === undefined ? dataDir : processFolder(resolve(dataDir, config.lab!), name);
}

function readHistory(
  access: NodeAccess,
  entries: JournalContent['entries'],
  { fromStep, node }: Params<'lab_getActivity'>,
): Result<'lab_getActivity'>['history'] {
  const fromMs = fromStep === 0 ? 0 : deliveryStartMs(access.core.chain.rules.genesis, fromStep);
  const writes = entries.flatMap((entry) => (entry.event === 'acknowledged' ? entry.write : []));
  const gossip = entries.flatMap((entry) => (entry.event === 'heard' ? entry.gossip : []));
  const tips = listTips(entries);
  const folder = findFolder(access, node);

  return {
    ...listRollbacks(entries),
    writes: writes.filter(({ step }) => step >= fromStep).slice(-MAX_WRITES),
    gossip: gossip.filter(({ untilMs }) => untilMs >= fromMs).slice(-MAX_GOSSIP_PERIODS),
    ...(tips.length < MAX_TIPS && { tips }),
    miningStopsMs: entries.flatMap((entry) => (entry.event === 'alive' ? (entry.idleFromMs ?? []) : [])),
    attacks: listAttacks(folder),
    automaticBans: readAutomaticBans(folder).map(({ peerId, reason, fromMs, endedMs }) => ({
      peerId,
      reason,
      fromMs,
      untilMs: endedMs,
    })),
    mayHaveGap: entries.some(
      (entry) => entry.event === 'final' && (entry.isCorrupted || entry.hasCheckpoint),
    ),
  };
}

/** Reads a stopped node's journal, and adds the disturbance that it will record on its return. Throws NODE_UNKNOWN. */
async function readStoppedJournal(access: NodeAccess, name: string): Promise<JournalContent> {
  const { dataDir, config } = access;
  if (config.lab === null || !listAbsent(resolve(dataDir, config.lab)).includes(name)) {
    throw new WattmeshError({
      code: 'NODE_UNKNOWN',
      message: `this node's testnet has no stopped node "${name}" on this machine`,
      remedy: 'ask that node itself; lab_getTestnet lists the stopped ones',
    });
  }

  const folder = processFolder(resolve(dataDir, config.lab), name);
  const content = await createJournalReader(folder)();
  const pid = readRunningFile(folder)?.pid;
  const cause = pid !== undefined && readProcessState(pid, folder) === 'paused' ? 'stalled' : 'down';

  const fromMs = content.entries.findLast((entry) => 'atMs' in entry)?.atMs ?? 0;
  return { ...content, entries: [...content.entries, { event: 'disturbed', cause, fromMs, untilMs: null }] };
}

function readSettings(access: NodeAccess, name: string | undefined): NodeAccess['config'] {
  if (name === undefined) return access.config;
  return readNodeConfig({ path: dataFolder(findFolder(access, name)).config, env: {}, settings: [] }).config;
}

function hasOwnPrices(access: NodeAccess, name: string | undefined): boolean {
  const { oracle, roles, feeds } = readSettings(access, name);
  if (oracle === null) return roles.includes('oracle');
  if (feeds.dayAhead !== undefined) return true;

  const { manifest } = readDescription(access.dataDir, access.config.lab);
  if (feeds.prices !== null) return feeds.prices !== manifest.prices?.file;
  return feeds.seed !== String(deriveSeed(BigInt(manifest.seed), 'weather'));
}

/**
 * Lists a node's negotiations, from its agent's log and its journal. The log lacks the steps before the agent's start,
 * and a stopped node has only its journal.
 */
function listTalks(access: NodeAccess, entries: JournalContent['entries'], name: string | undefined): Talk[] {
  const logged = name === undefined ? (access.agent?.negotiations() ?? []).map(describeTalk) : [];
  const steps = new Set(logged.map(({ step }) => step));
  const recorded = entries.flatMap((entry) => (entry.event === 'talked' ? entry.talks : []));
  return [...recorded.filter(({ step }) => !steps.has(step)), ...logged];
}

/** Keeps a response within its size limit. */
const MAX_REFUSED_BLOCKS = 1000;

function listRefusedBlocks(entries: JournalContent['entries']): Result<'lab_getActivity'>['refusedBlocks'] {
  return entries
    .filter((entry) => entry.event === 'invalid')
    .slice(-MAX_REFUSED_BLOCKS)
    .map(({ block: { height, hash, miner }, rule, atMs }) => ({
      height,
      hash,
      author: miner,
      rule,
      atMs: Math.floor(atMs),
    }));
}

function findLastStranding(entries: JournalContent['entries']): Result<'lab_getActivity'>['stranding'] {
  const last = entries
    .filter((entry) => entry.event === 'stranded')
    .findLast(({ forkHeight }) => forkHeight !== null);
  return last && { forkHeight: last.forkHeight!, finalHeight: last.finalHeight, atMs: Math.floor(last.atMs) };
}

function readActivity(
  access: NodeAccess,
  { entries, isFull }: JournalContent,
  range: Params<'lab_getActivity'>,
): Result<'lab_getActivity'> {
  const { core } = access;
  // A sealed order stays secret until its step has cleared.
  const endStep = Math.min(range.steps, stepAt(core.chain.rules.genesis, core.clockMs()));
  const isServed = ({ step }: { step: number }): boolean => step >= range.fromStep && step < endStep;

  // A transaction's window may close long before its step is delivered, and its refusal shows no terms.
  const refusals = entries.flatMap((entry) => (entry.event === 'refused' ? entry.refusal : []));
  const isLater = ({ id, kind, step }: (typeof refusals)[number]): boolean =>
    step >= endStep && kind !== 'withheld' && (isDecree(kind) || (id !== undefined && range.steps > 0));

  return {
    decided: entries.flatMap((entry) => (entry.event === 'decided' ? entry.trade : [])).filter(isServed),
    refused: refusals.filter((each) => isServed(each) || isLater(each)),
    pausedSteps: [
      ...new Set(entries.flatMap((entry) => (entry.event === 'paused' && isServed(entry) ? entry.step : []))),
    ],
    shortfalls: entries
      .flatMap((entry) =>
        entry.event === 'paused' && entry.shortfall ? { step: entry.step, ...entry.shortfall } : [],
      )
      .filter(isServed),
    disturbances: listDisturbances(entries),
    ...(range.steps > 0 && {
      history: readHistory(access, entries, range),
      intents: readIntents(entries, isServed),
    }),
    talks: listTalks(access, entries, range.node).filter(isServed).slice(-MAX_TALKS),
    ...(range.node !== undefined &&
      range.steps > 0 && { negotiation: nameStrategy(readSettings(access, range.node)) }),
    bugs: range.node === undefined ? access.bugs?.list() : readBugs(findFolder(access, range.node)),
    refusedBlocks: listRefusedBlocks(entries),
    stranding: findLastStranding(entries),
    ...(range.steps > 0 && {
      hasOwnPrices: hasOwnPrices(access, range.node),
      hasDevice: hasDevice(readSettings(access, range.node)),
    }),
    isFull,
  };
}

/** Fetches the homes' records from a remote meter simulator. Throws NODE_UNREACHABLE. */
async function askMeters(url: string, { fromStep, steps }: StepRange): Promise<string> {
  try {
    const signal = AbortSignal.timeout(METERS_LIMIT_MS);
    const response = await fetch(new URL(`/homes?fromStep=${fromStep}&steps=${steps}`, url), { signal });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return await response.text();
  } catch (cause) {
    throw new WattmeshError({
      code: 'NODE_UNREACHABLE',
      message: `cannot read the simulated meters at ${url}: ${(cause as Error).message}`,
      remedy: 'start them with: wattmesh meters simulate --testnet DIR --state DIR --listen HOST:PORT',
      cause,
    });
  }
}

/** Fetches the homes' records from the simulated meters, which keep them even while a home's node is down. */
async function fetchHomesText({ dataDir, config: { lab } }: NodeAccess, range: StepRange): Promise<string> {
  if (lab !== null) return readHomesText(processFolder(resolve(dataDir, lab), METERS), range);

  const { metersUrl } = readDescription(dataDir, lab);
  return metersUrl === null ? '' : askMeters(metersUrl, range);
}

export function recordHandlers(access: NodeAccess): RecordHandlers {
  const readJournal = createJournalReader(access.dataDir);

  return {
    lab_getTestnet: (_params, caller) => describeTestnet(access, caller.access !== 'read'),
    lab_getRecord: async (params, caller) =>
      readRecord(access, await readJournal(), { ...params, hasToken: caller.access !== 'read' }),
    async lab_getPolicyResults({ steps }) {
      const { entries, damagedLines } = await readJournal();
      const decided = entries.filter((entry) => entry.event === 'policy');
      const reported = decided.filter(({ result }) => result.step < steps);

      return {
        damagedLines,
        fileHashes: [...new Set(reported.map(({ fileHash }) => fileHash))],
        policy: decided[0]?.policy ?? null,
        measure: decided[0]?.measure ?? null,
        isComplete: decided.some(({ result }) => result.step >= steps - 1),
        results: reported.map(({ result }) => ({ ...result })),
      };
    },
    lab_getActivity: async (range) =>
      readActivity(
        access,
        await (range.node === undefined ? readJournal() : readStoppedJournal(access, range.node)),
        range,
      ),
    lab_getHomes: async (range) => ({ lines: parseHomeLines(await fetchHomesText(access, range)) }),
  };
}
