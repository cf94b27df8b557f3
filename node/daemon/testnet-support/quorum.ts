/**
 * Whether a testnet's miners can still make blocks final, and the one sentence that says that they cannot, or may not. It
 * judges from what commands have done, not from connections, which take time to form and to close. Pure.
 */

import { quorumOf } from '../../chain/consensus/finality.ts';
import { listNames } from '../../platform/util/list-names.ts';
import type { FinalityStall } from '../rpc/schema/lab.ts';
import { type Ban, formatUnban, indexBans, isOwnerBan } from './ban-links.ts';
import { CUTTING_DELAY_MS, measureDelayMs, TOLERATED_SKEW_MS } from './disturbances.ts';
import { type FaultsInForce, isGuestRule } from './faults-file.ts';
import { canLink, findComponents, listCutPeers } from './reach.ts';

/** A full node. Light nodes neither mine nor relay blocks. */
export interface QuorumNode {
  name: string;
  member: string | null;
  /** Null: it was shut down, which deletes the record of its id. */
  peerId: string | null;
  /** `idle`: it runs, and was told to stop mining. */
  state: 'running' | 'idle' | 'paused' | 'down';
}

export interface QuorumFacts extends FaultsInForce {
  nodes: readonly QuorumNode[];
  /** The members that have a miner's seat now. */
  seats: readonly string[];
  /** The members whose nodes the testnet started, even if it has removed them. Any other is a guest. */
  ownMembers: readonly string[];
  /** Whether the testnet's commands can start its nodes, which they cannot under Compose or Helm. */
  isLocal: boolean;
}

export interface MinerCount {
  /** The most running miners that reach each other. */
  miners: number;
  quorum: number;
}

/** A command, and what holds after it. */
interface Remedy {
  command: string;
  apply(facts: QuorumFacts): QuorumFacts;
}

const GUESTS = 'guests';

/** Counts the running miners of each connected group. Guests count as running, wherever the faults let them connect. */
function countByGroup({ nodes, seats, ownMembers, links, skewsMs, bans }: QuorumFacts): number[] {
  const vertices = nodes
    .filter(({ state }) => state === 'running' || state === 'idle')
    .map(({ name, member, peerId, state }) => ({
      name,
      peerId: peerId ?? '',
      cutOff: new Set([
        ...listCutPeers({ links }, name),
        ...(links[name]?.some(isGuestRule) ? [GUESTS] : []),
      ]),
      skewMs: skewsMs[name] ?? 0,
      miners: state === 'running' && member !== null && seats.includes(member) ? 1 : 0,
    }));

  const guests = seats.filter((member) => !ownMembers.includes(member)).length;
  if (guests > 0)
    vertices.push({ name: GUESTS, peerId: GUESTS, cutOff: new Set(), skewMs: 0, miners: guests });

  // Any cut may concern a node whose id is unknown.
  for (const { cutOff } of vertices) if (cutOff.size > 0) cutOff.add('');

  const isBanned = indexBans(bans);
  const groups = findComponents(vertices, (a, b) => canLink(a, b) && !isBanned(a, b));
  return groups.map((group) => group.reduce((sum, { miners }) => sum + miners, 0));
}

export function countMiners(facts: QuorumFacts): MinerCount {
  return { miners: Math.max(0, ...countByGroup(facts)), quorum: quorumOf(facts.seats.length) };
}

function hasQuorum(facts: QuorumFacts): boolean {
  const { miners, quorum } = countMiners(facts);
  return miners >= quorum;
}

function bringBack(command: string, names: readonly string[]): Remedy[] {
  const apply: Remedy['apply'] = (facts) => ({
    ...facts,
    nodes: facts.nodes.map((node) => (names.includes(node.name) ? { ...node, state: 'running' } : node)),
  });
  return names.length === 0 ? [] : [{ command, apply }];
}

/** A node that is down or paused cannot lift a ban. */
function unban(ban: Ban): Remedy {
  const apply: Remedy['apply'] = (facts) => {
    const { state } = facts.nodes.find(({ name }) => name === ban.node)!;
    const isLifted = ({ node, peer }: Ban): boolean => node === ban.node && peer === ban.peer;
    return state === 'down' || state === 'paused'
      ? facts
      : { ...facts, bans: facts.bans.filter((each) => !isLifted(each)) };
  };
  return { command: formatUnban(ban), apply };
}

/** The bans between full nodes. No other can affect a quorum. */
function listFullBans({ nodes, bans }: QuorumFacts): Ban[] {
  const names = new Set(nodes.map(({ name }) => name));
  return bans.filter(({ node, peer }) => names.has(node) && names.has(peer));
}

const heal = (facts: QuorumFacts): QuorumFacts => ({
  ...facts,
  links: {},
  bans: facts.bans.filter((ban) => isOwnerBan(ban) || ban.isDisputed),
});

const CORRECT_BUILDS: Remedy = {
  command: 'restart the faulty nodes on a corrected build',
  apply: (facts) => ({ ...facts, bans: facts.bans.filter(({ isDisputed }) => !isDisputed) }),
};

function listRemedies(facts: QuorumFacts): Remedy[] {
  const { nodes, seats, isLocal } = facts;
  const listMiners = (wanted: QuorumNode['state']): string[] =>
    nodes.flatMap(({ name, member, state }) =>
      state === wanted && seats.includes(member ?? '') ? name : [],
    );
  const down = listMiners('down');
  const paused = listMiners('paused');
  const idle = listMiners('idle');

  if (!isLocal) {
    return [
      ...bringBack(`start ${listNames(down)}`, down),
      ...bringBack(`let ${listNames(idle)} mine again`, idle),
    ];
  }

  return [
    ...bringBack(`wattmesh testnet start ${down.join(' ')}`, down),
    ...bringBack(`wattmesh testnet resume ${paused.join(' ')}`, paused),
    { command: 'wattmesh testnet heal', apply: heal },
    CORRECT_BUILDS,
    ...listFullBans(facts).filter(isOwnerBan).map(unban),
    ...idle.flatMap((name) => bringBack(`wattmesh mine start --node ${name}`, [name])),
  ];
}

/** The resets of the miners' clocks. The furthest off comes first, because its reset gains the most. */
function listResets({ nodes, seats, skewsMs }: QuorumFacts): Remedy[] {
  const measureSkewMs = (name: string): number => Math.abs(skewsMs[name] ?? 0);

  return nodes
    .filter(({ name, member }) => measureSkewMs(name) > 0 && seats.includes(member ?? ''))
    .sort((a, b) => measureSkewMs(b.name) - measureSkewMs(a.name))
    .map(({ name }) => ({
      command: `wattmesh testnet skew ${name} 0`,
      apply: (facts) => ({ ...facts, skewsMs: { ...facts.skewsMs, [name]: 0 } }),
    }));
}

/** Names the commands that restore a quorum, without any that is not needed. */
function chooseRemedy(facts: QuorumFacts, purpose: string): string {
  const suffice = (remedies: readonly Remedy[]): boolean =>
    hasQuorum(remedies.reduce((state, { apply }) => apply(state), facts));

  // Nodes with equal offsets follow each other, so a reset may also part them: each is added only while it is needed.
  let needed = listRemedies(facts);
  for (const reset of listResets(facts)) if (!suffice(needed)) needed.push(reset);

  if (!suffice(needed))
    return 'too many miners were removed; see "Recovering finality" in docs/guides/membership.md';

  for (const remedy of needed.toReversed()) {
    const others = needed.filter((other) => other !== remedy);
    if (suffice(others)) needed = others;
  }
  return `${purpose}: ${needed.map(({ command }) => command).join(', then ')}`;
}

/** Such as "6 miners run, and 8 are needed". */
export function describeCount({ miners, quorum }: MinerCount, isSplit = false): string {
  const running = miners === 1 ? '1 miner runs' : `${miners} miners run`;
  const needed = quorum === 1 ? '1 is needed' : `${quorum} are needed`;
  return `${running}${isSplit ? ' in the largest connected group' : ''}, and ${needed}`;
}

/** Cuts the links on which requests time out. */
function cutSlowLinks(facts: QuorumFacts): QuorumFacts {
  const links = Object.entries(facts.links).map(([name, rules]) => [
    name,
    rules.map((rule) => (measureDelayMs(rule) >= CUTTING_DELAY_MS ? { ...rule, drop: true } : rule)),
  ]);
  return { ...facts, links: Object.fromEntries(links) };
}

function describeDoubt(facts: QuorumFacts, { miners, quorum }: MinerCount, connected: number): string {
  const conditions = [
    countMiners(facts).miners < connected && `clocks within ${TOLERATED_SKEW_MS / 1000} s`,
    miners < countMiners(facts).miners && 'fast enough links',
  ].filter((condition) => condition !== false);

  const have = miners === 1 ? 'has' : 'have';
  return `only ${miners} of ${connected} connected miners ${have} ${conditions.join(' and ')}, and ${quorum} are needed`;
}

/** Marks a stall that remains when every node is back and every link and clock is restored, as after `mine stop` or `peers ban`. */
function markLasting(facts: QuorumFacts): Pick<FinalityStall, 'outlastsFaults'> {
  const nodes = facts.nodes.map((node) =>
    node.state === 'idle' ? node : { ...node, state: 'running' as const },
  );
  return hasQuorum(heal({ ...facts, nodes, skewsMs: {} })) ? {} : { outlastsFaults: true };
}

/** Blames the bans, if more miners would reach each other without them. The faults name them. */
function blameBans(facts: QuorumFacts): string {
  const areCause = countMiners({ ...facts, bans: [] }).miners > countMiners(facts).miners;
  return areCause ? ' (bans keep the others apart)' : '';
}

/** Null while a quorum remains that no fault puts in doubt. */
export function findStall(facts: QuorumFacts): FinalityStall | null {
  const cautious = cutSlowLinks(facts);
  const count = countMiners(cautious);
  if (count.miners >= count.quorum) return null;

  // A skewed clock or a slow link only delays blocks. Whether miners still build on each other's is up to chance.
  const punctual = { ...facts, skewsMs: {} };
  const connected = countMiners(punctual);
  if (connected.miners >= connected.quorum) {
    const message = `finality may stop: ${describeDoubt(facts, count, connected.miners)}`;
    return { ...count, isCertain: false, message, remedy: chooseRemedy(cautious, 'to secure it') };
  }

  const isSplit = countByGroup(punctual).filter((miners) => miners > 0).length > 1;
  const message = `finality has stopped: ${describeCount(connected, isSplit)}${blameBans(punctual)}`;
  const remedy = chooseRemedy(cautious, 'to restore it');
  return { ...connected, isCertain: true, message, remedy, ...markLasting(facts) };
}

export function describeStall({ message, remedy }: FinalityStall): string {
  return `${message}; ${remedy}`;
}
