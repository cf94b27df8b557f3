/** Handlers of the `lab_*` methods that a report reads. They serve no keys, and of the settings only the household's. */
import { resolve } from 'node:path';
import { METERS, processFolder } from '../../../inputs/community/folder.ts';
import { parseHomeLines, readHomesText, type StepRange } from '../../../inputs/community/home-flows.ts';
import { readHomeModel } from '../../../inputs/community/model-file.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import type { Params, Result, RpcHandlers } from '../../rpc/schema/methods.ts';
import { readDescription } from '../../testnet-support/description.ts';
import { countBlocks, readJournal } from '../../testnet-support/journal.ts';

type RecordHandlers = Pick<
  RpcHandlers,
  'lab_getTestnet' | 'lab_getRecord' | 'lab_getPolicyResults' | 'lab_getHomes'
>;

/** Keeps a response within its size limit. */
const MAX_TIPS = 20_000;
const METERS_LIMIT_MS = 60_000;

function readRecord(
  { dataDir, config, core }: NodeAccess,
  { steps, history }: Params<'lab_getRecord'>,
): Result<'lab_getRecord'> {
  const entries = readJournal(dataDir);
  const model = readHomeModel(dataDir, config.feeds);
  const start = model?.start && { start: { ...model.start, ...(!history && { history: [] }) } };

  return {
    startsMs: entries.flatMap((entry) => (entry.event === 'started' ? entry.atMs : [])),
    household: config.household,
    feedsSeed: config.feeds.seed,
    model: model === undefined ? null : { ...model, ...start },
    ...countBlocks(entries, core.stats()),
    tips: entries
      .flatMap((entry) => (entry.event === 'tip' ? { hash: entry.hash, atMs: entry.atMs } : []))
      .slice(0, MAX_TIPS),
    expired: entries
      .flatMap((entry) => (entry.event === 'expired' ? entry.transaction : []))
      .filter(({ step }) => step < steps),
    deliveries: entries
      .flatMap((entry) => (entry.event === 'delivered' ? entry.delivery : []))
      .filter(({ step }) => step < steps),
  };
}

/** Throws NODE_UNREACHABLE. */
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

/** The meters keep the homes' counters, so a node that was down has lost none. */
async function fetchHomesText({ dataDir, config: { lab } }: NodeAccess, range: StepRange): Promise<string> {
  if (lab !== null) return readHomesText(processFolder(resolve(dataDir, lab), METERS), range);

  const { metersUrl } = readDescription(dataDir, lab);
  return metersUrl === null ? '' : askMeters(metersUrl, range);
}

export function recordHandlers(access: NodeAccess): RecordHandlers {
  return {
    lab_getTestnet() {
      const { manifest, urls, steps = null } = readDescription(access.dataDir, access.config.lab);
      return { manifest, urls: [...urls], steps };
    },
    lab_getRecord: (params) => readRecord(access, params),
    lab_getPolicyResults({ steps }) {
      const decided = readJournal(access.dataDir).filter((entry) => entry.event === 'policy');
      const reported = decided.filter(({ result }) => result.step < steps);
      return {
        fileHashes: [...new Set(reported.map(({ fileHash }) => fileHash))],
        policy: decided[0]?.policy ?? null,
        measure: decided[0]?.measure ?? null,
        isComplete: decided.some(({ result }) => result.step >= steps - 1),
        results: reported.map(({ result }) => ({ ...result })),
      };
    },
    lab_getHomes: async (range) => ({ lines: parseHomeLines(await fetchHomesText(access, range)) }),
  };
}
