/** What `wattmesh start` says on its terminal: the node's addresses, and changes of membership, mining and warnings. */
import { accountName } from '../../chain/protocol/accounts.ts';
import { addressCommands } from '../../platform/util/printed-commands.ts';
import { shellWord } from '../../platform/util/shell-word.ts';
import type { NodeAccess } from '../access/node-access.ts';
import { isAboutMembers, isSameCondition } from '../rpc/attention.ts';
import type { Warning, WarningReport } from '../rpc/schema/warnings.ts';

/** Makes the commands in `text` address the node in `dataDir`. Testnets and regulators are not known here. */
export function addressToFolder(text: string, dataDir: string): string {
  return addressCommands(text, (addressee) =>
    ['node', 'stopped-node', 'folder'].includes(addressee) ? ` --data-dir ${shellWord(dataDir)}` : '',
  );
}

export function describeAddresses({ url, p2p }: { url: string; p2p: readonly string[] }): string[] {
  return [`dashboard and JSON-RPC: ${url}`, ...p2p.map((address) => `peer address: ${address}`)];
}

interface Standing {
  member: number | null;
  isMining: boolean;
  warnings: readonly Warning[];
  /** Why trading is paused. A silent meter causes this notice some steps before its warning. */
  pause?: string | undefined;
}

function describeChanges(before: Standing, now: Standing): string[] {
  const lines: string[] = [];
  if (now.member !== null && now.member !== before.member)
    lines.push(`admitted as ${accountName(now.member)}`);
  if (now.isMining !== before.isMining) lines.push(now.isMining ? 'mining started' : 'mining stopped');
  if (now.pause !== undefined && before.pause === undefined) lines.push(now.pause);

  for (const warning of now.warnings) {
    const { code, message, remedy } = warning;
    const isKnown = before.warnings.some((old) => isSameCondition(old, warning));
    if (!isKnown) lines.push(`warning: ${message} (${code})\n  ${remedy}`);
  }

  for (const code of new Set(before.warnings.map((old) => old.code))) {
    if (!now.warnings.some((warning) => warning.code === code)) lines.push(`warning cleared (${code})`);
  }
  return lines;
}

/**
 * Keeps the earlier warnings about finality and members while the node catches up, as after a split. It judges neither
 * meanwhile, so their absence is no recovery.
 */
function keepUnjudged(
  { core }: NodeAccess,
  before: Standing,
  warnings: readonly Warning[],
): readonly Warning[] {
  const unjudged = before.warnings.filter((old) => old.code === 'FINALITY_STALLED' || isAboutMembers(old));
  if (unjudged.length === 0) return warnings;

  const { isBehind, state } = core.sync.status();
  return isBehind || state === 'catching-up' ? [...warnings, ...unjudged] : warnings;
}

/** Returns a listener for the warning monitor's reports, which prints what has changed since the last one. */
export function createNarrator(
  access: NodeAccess,
  print: (text: string) => void,
): (report: WarningReport) => void {
  let before: Standing = { member: access.config.member, isMining: false, warnings: [] };

  return ({ warnings, notices }) => {
    const { config, core, miner } = access;
    const now = {
      member: config.member,
      isMining: miner !== null && core.mining() && core.author() !== null,
      // With this setting, the log already writes them to the terminal.
      warnings: config.log.stderr ? [] : keepUnjudged(access, before, warnings),
      pause: notices.find(({ code }) => code === 'TRADING_PAUSED')?.message,
    };

    for (const line of describeChanges(before, now)) print(line);
    before = now;
  };
}
