/** Finds the observed cause for which a node's transaction of a step may be missing. */
import { deliveryStartMs, orderWindow, readingWindow } from '../../node/chain/market/windows.ts';
import { accountName, NETWORK_OPERATOR } from '../../node/chain/protocol/accounts.ts';
import type { Genesis } from '../../node/chain/protocol/types.ts';
import type { Disturbance } from '../../node/daemon/rpc/schema/lab-activity.ts';
import { METERS } from '../../node/inputs/community/folder.ts';
import { listOracles, type ManifestNode } from '../../node/inputs/community/manifest.ts';
import {
  BLOCK_GAP,
  type Expired,
  isBarred,
  isInBlockGap,
  type Sent,
} from '../../node/outputs/reports/chain/lost.ts';
import type { Evidence } from './evidence.ts';

/** Null: nothing was observed that explains it. */
export type Explain = (transaction: Sent) => string | null;

/** The evidence, with what every check of the market derives from it. */
export interface MarketEvidence extends Evidence {
  genesis: Genesis;
  explain: Explain;
}

export function describeDisturbance(name: string, { cause }: Disturbance): string {
  const texts: Record<Disturbance['cause'], string> = {
    down: `${name} was down`,
    stalled: `${name} was paused, or the machine lagged`,
    links: 'links were cut or slowed',
    clock: `the clock of ${name} was skewed`,
    meter: `the meter of ${name} was late`,
  };
  return texts[cause];
}

/** The node that sends the transactions of an account, such as `p-0003` or `oracle-0`. */
export function findOwner(account: string, nodes: readonly ManifestNode[]): ManifestNode | undefined {
  return nodes.find(
    (node) =>
      (node.member !== null && account === accountName(node.member)) ||
      listOracles(node).some((oracle) => account === `oracle-${oracle}`) ||
      (account === accountName(NETWORK_OPERATOR) && node.roles.includes('network-operator')),
  );
}

const isLight = ({ roles }: ManifestNode): boolean => roles.includes('light');

function findExpired(missing: readonly Expired[], { kind, step, parties = [] }: Sent): Expired | undefined {
  return missing.find(
    (each) =>
      each.kind === kind && each.step === step && parties.every((party) => each.parties?.includes(party)),
  );
}

/** A sanction, a disturbance or a gap between blocks; null if none of them explains why it is not in the chain. */
export function findHarmlessCause(
  { genesis, data, missing, explain }: MarketEvidence,
  sent: Sent,
): string | null {
  if (isBarred(sent, data.sanctions ?? [])) return 'a sanction barred it';

  const isInGap = isInBlockGap(genesis, data.blocks, findExpired(missing, sent) ?? sent);
  return explain(sent) ?? (isInGap ? BLOCK_GAP : null);
}

export function createExplain(
  { manifest, nodes, stopped, lines, data, missing }: Evidence,
  genesis: Genesis,
): Explain {
  const recorded = nodes.flatMap(({ node, activity }) =>
    (activity?.disturbances ?? []).map((disturbance) => ({ node, ...disturbance })),
  );

  // A stopped node cannot be asked since when; its last block shows that it still ran.
  const absences = manifest.nodes
    .filter(({ name }) => stopped.includes(name))
    .map((node) => {
      const last = data.blocks.findLast(({ author }) => findOwner(author, [node]) !== undefined);
      return { node, cause: 'down' as const, fromMs: last?.timestampMs ?? 0, untilMs: null };
    });
  const disturbances = [...recorded, ...absences];
  const lastMeteredStep = lines.at(-1)?.step ?? -1;

  return ({ kind, step, parties = [] }) => {
    const isReading = kind === 'reading';
    // An oracle's observation carries the oracle's number where others carry a member's.
    const owners =
      kind === 'observation'
        ? manifest.nodes.filter(({ oracle }) => oracle !== null)
        : parties.flatMap((account) => findOwner(account, manifest.nodes) ?? []);

    // The meters record a step before they publish its last reading.
    if (isReading && stopped.includes(METERS) && step >= lastMeteredStep) return 'the meters were stopped';

    // Earlier faults of a stopped node are in its journal, which cannot be read.
    const absent = owners.find(({ name }) => stopped.includes(name));
    if (absent !== undefined) return `${absent.name} was stopped`;
    if (disturbances.length === 0) return null;

    // The market clock lags, so a window is open until a block closes it.
    const window = (isReading ? readingWindow : orderWindow)(genesis, step);
    const fromMs = isReading ? deliveryStartMs(genesis, step) : window.fromMs;
    const closing = data.blocks.find(({ marketClockMs }) => marketClockMs >= window.untilMs);
    const during = disturbances.filter(
      (each) =>
        (isReading || each.cause !== 'meter') &&
        each.fromMs <= (closing?.timestampMs ?? Number.POSITIVE_INFINITY) &&
        (each.untilMs ?? Number.POSITIVE_INFINITY) >= fromMs,
    );

    // A miner that is catching up may mine a window without a transaction, but it keeps nobody from sending one.
    const wasSent = findExpired(missing, { kind, step, parties }) !== undefined;
    const catchingUp = during.find(
      ({ node, cause }) => cause !== 'meter' && node.roles.includes('miner') && !stopped.includes(node.name),
    );

    // A full node's links or clock can fork the chain for everybody, and a light node depends on the full node it follows.
    const cause =
      during.find(({ node }) => owners.some(({ name }) => name === node.name)) ??
      during.find((each) => !isLight(each.node) && (each.cause === 'links' || each.cause === 'clock')) ??
      during.find((each) => each.cause !== 'meter' && !isLight(each.node) && owners.some(isLight)) ??
      (wasSent ? catchingUp : undefined);
    return cause === undefined ? null : describeDisturbance(cause.node.name, cause);
  };
}
