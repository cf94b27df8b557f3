/** The metering and price findings of `wattmesh doctor`. */
import { existsSync } from 'node:fs';
import { dataFolder } from '../../../config/data-folder.ts';
import { clientOf } from '../../../rpc/client-pool.ts';
import type { Warning } from '../../../rpc/schema/warnings.ts';
import { folderReport } from '../../../services/warnings/folder.ts';
import { WattmeshError } from '../../../util/errors.ts';
import type { Finding, Place } from './checks.ts';

const TIMEOUT_MS = 10_000;

const note = (detail: string, remedy: string): Finding => ({
  name: 'billing',
  state: 'note',
  detail,
  remedy,
});
const findingOf = ({ code, message, remedy }: Warning): Finding => note(`${message} (${code})`, remedy);

async function ofRunningNode(url: string): Promise<Finding[]> {
  const { warnings, notices = [] } = await clientOf({ url, timeoutMs: TIMEOUT_MS }).call('node_health');
  if (warnings === undefined) return [note('the running node is too old to report warnings', 'restart it')];
  const findings = [...warnings, ...notices].map(findingOf);
  if (findings.length > 0) return findings;
  return [{ name: 'billing', state: 'ok', detail: 'no metering or price warnings', remedy: null }];
}

function ofStoppedNode({ dataDir, env }: Place): Finding[] {
  const { warnings, notices } = folderReport(dataDir, env);
  return [
    ...[...warnings, ...notices].map(findingOf),
    note('readings and the price file are only checked on a running node', 'start it and run doctor again'),
  ];
}

/** `url` is null for a stopped node. Warnings are notes: a node works despite them. */
export async function checkWarnings(place: Place, url: string | null): Promise<Finding[]> {
  if (!existsSync(dataFolder(place.dataDir).genesis)) return [];
  try {
    return url === null ? ofStoppedNode(place) : await ofRunningNode(url);
  } catch (error) {
    if (!(error instanceof WattmeshError)) throw error;
    return [note(`not checked: ${error.message}`, error.remedy)];
  }
}
