/** Checks each distinct block once against the market's reference model and independent header rules. */
import type { Execution } from '../../../chain/consensus/apply-block.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { isMinerChange } from '../../../chain/market/rules/authorities.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { Block } from '../../../chain/protocol/types.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import type { Machine, World } from '../engine/world.ts';
import {
  type Bills,
  checkBills,
  checkResale,
  fullyNettedSteps,
  longOutages,
  NO_BILLS,
} from '../reference/billing.ts';
import {
  type ReferenceState,
  referenceBlock,
  referenceClockMs,
  referenceGenesis,
  referenceInvariants,
} from '../reference/model.ts';
import { type ReferenceResult, versionOfState, versionOfStep } from '../reference/state.ts';
import { isDue } from '../reference/upgrade-rules.ts';
import type { Checkers, Standing } from './checker-types.ts';
import { type Coverage, noCoverage } from './coverage.ts';
import { checkpointOf, type Link, standingOf } from './finality-checker.ts';
import type { Plan } from './plan.ts';

interface Connected {
  node: HeaderNode;
  block: Block;
  execution: Execution;
}

export interface LedgerChecker {
  readonly coverage: Coverage;
  /** A block that an honest node connected; its parent was connected before. */
  check(machine: Machine, connected: Connected): void;
  blocks(): number;
  /** Finality state of a block's branch according to the specification; null if the block was not checked. */
  standing(idHex: string): Standing | null;
  /** The highest justified block of a block's branch; null if the block was not checked. */
  justified(idHex: string): { idHex: string; height: number } | null;
}

interface CheckedBlock {
  state: ReferenceState | null;
  bills: Bills;
  height: number;
  /** Timestamps of the newest blocks of the branch, this one last. */
  timestamps: number[];
  target: bigint;
  link: Link;
}

const FLOOR = 2n ** 244n - 1n;
/** Number of checked blocks kept, besides branch tips, which may be extended at any time. */
const KEPT = 1500;

/** `upgrade` lists honest holders only. */
export function createLedgerChecker(report: Checkers['report'], upgrade: Plan['upgrade']): LedgerChecker {
  const coverage = noCoverage();
  const checkedBlocks = new Map<string, CheckedBlock>();
  /** The same entries, for blocks without a checked child. */
  const tips = new Map<string, CheckedBlock>();
  /** Of every block, as a node that returns from a long outage follows and extends blocks that are no longer kept. */
  const links = new Map<string, Link>();
  let count = 0;

  const genesis = ({ document }: World, idHex: string): CheckedBlock => ({
    state: referenceGenesis(document.genesis),
    bills: NO_BILLS,
    height: 0,
    timestamps: [document.genesis.timeMs],
    target: FLOOR,
    link: {
      idHex,
      height: 0,
      author: -1,
      conflicts: new Uint8Array(90),
      standing: {
        justified: 0,
        settled: 0,
        miners: document.genesis.miners.map(({ member }) => member),
        since: 0,
        pending: [],
      },
      parent: null,
    },
  });

  return {
    coverage,
    blocks: () => count,
    standing: (idHex) => links.get(idHex)?.standing ?? null,
    justified(idHex) {
      const link = links.get(idHex);
      if (link === undefined) return null;

      let at = link;
      while (at.height > link.standing.justified) at = at.parent!;
      return at;
    },
    check(machine, connected) {
      const { node } = connected;
      if (checkedBlocks.has(node.idHex) || tips.has(node.idHex)) return;

      const { parent } = node;
      if (!checkedBlocks.has(parent!.idHex) && parent!.height === 0)
        checkedBlocks.set(parent!.idHex, genesis(machine.world, parent!.idHex));

      const before = checkedBlocks.get(parent!.idHex) ?? tips.get(parent!.idHex);
      if (before === undefined) {
        const link = links.get(parent!.idHex);
        if (link !== undefined && !links.has(node.idHex))
          links.set(node.idHex, linkOf(machine, { ...connected, before: { link }, coverage }, report));
        return;
      }

      count++;
      const given = { ...connected, before, coverage };
      if (upgrade !== null) checkActivation(machine, given, upgrade, report);
      const next = checkBlock(machine, given, report);

      checkedBlocks.set(node.idHex, next);
      links.set(node.idHex, next.link);
      tips.set(node.idHex, next).delete(parent!.idHex);
      if (checkedBlocks.size > KEPT) checkedBlocks.delete(checkedBlocks.keys().next().value!);
    },
  };
}

interface BlockToCheck extends Connected {
  before: CheckedBlock;
  coverage: Coverage;
}

/** An honest miner that holds the upgrade file mines no version 5 block from the activation time on. */
function checkActivation(
  machine: Machine,
  { before, node, execution, coverage }: BlockToCheck,
  upgrade: NonNullable<Plan['upgrade']>,
  report: Checkers['report'],
): void {
  const at = { genesis: machine.world.document.genesis, clockMs: referenceClockMs(before.timestamps) };
  if (before.state?.extension !== null || !isDue(at, upgrade)) return;
  const [activated] = execution.state.schedule().activated;
  if (activated !== undefined && activated.fromStep > upgrade.fromStep) coverage['late-activations']++;
  if (activated === undefined && upgrade.holders.includes(node.author)) {
    report('activation', machine, `block ${node.height}: its author holds the upgrade file and omits it`);
  }
}

/** Checks the node's own receipts; returns the branch's totals after the block. */
function checkBilling(
  machine: Machine,
  { before, node, block, execution: { receipts }, coverage }: BlockToCheck,
  report: Checkers['report'],
): Bills {
  const { bills, broken } = checkBills(before.bills, block.transactions, receipts);
  for (const detail of broken) report('billing', machine, `block ${node.height}: ${detail}`);
  if (before.state === null) return bills;
  for (const detail of checkResale(before.state, receipts))
    report('resale', machine, `block ${node.height}: ${detail}`);
  coverage['fully-netted-steps'] += fullyNettedSteps(before.state, receipts).length;
  coverage['long-outages'] += longOutages(machine.world.document.genesis.params, before.state, receipts);
  return bills;
}

/** Tracks the miner set from transactions and state, whereas the node tracks it from headers. */
function linkOf(
  machine: Machine,
  { before, node, block, execution, coverage }: Omit<BlockToCheck, 'before'> & { before: { link: Link } },
  report: Checkers['report'],
): Link {
  const { height, author, conflicts } = node.signed.header.body;
  const own = { idHex: node.idHex, height, author, conflicts };
  const decreed = block.transactions.some(isMinerChange)
    ? execution.state.miners().map(({ member }) => member)
    : null;

  const depth = machine.world.document.genesis.params.finalityDepth;
  const standing = standingOf(own, before.link, { depth, decreed });

  const isRecovery = checkpointOf(own) !== null;
  if (!(isRecovery ? standing : before.link.standing).miners.includes(author)) {
    report('header', machine, `block ${height}: its author is not a miner`);
  }

  const held = machine.core!.chain.miners(node).map(({ member }) => member);
  if (held.join() !== standing.miners.join()) {
    report('miners', machine, `block ${height}: miners ${held}, by the specification ${standing.miners}`);
  }

  if (standing.since === height) coverage[isRecovery ? 'recoveries' : 'miner-handovers']++;
  if (decreed !== null && standing.pending.length > 1) coverage['queued-miner-changes']++;
  return { ...own, standing, parent: before.link };
}

const departed = ({ members }: ReferenceState): number =>
  members.filter(({ status }) => status === STATUS.left).length;

function countVersions(coverage: Coverage, { parent, state, receipts }: ReferenceResult): void {
  const version = versionOfState(state);
  if (version === 6) coverage['version-6-blocks']++;
  if (version !== 7) return;
  coverage['version-7-blocks']++;
  coverage.levies += receipts.settlements.filter((line) => (line.incentives?.levyNanoEur ?? 0n) > 0n).length;
  if (versionOfState(parent) === 7) return;
  coverage[versionOfStep(state, 0) === 5 ? 'upgrades-from-5-to-7' : 'upgrades-from-6-to-7']++;
}

function checkBlock(machine: Machine, given: BlockToCheck, report: Checkers['report']): CheckedBlock {
  const { before, node, block } = given;
  const { genesis } = machine.world.document;
  const { body } = node.signed.header;
  checkHeaderRules(machine, given, report);

  const timestamps = [...before.timestamps, body.timestampMs].slice(-5);
  const { height, author, target } = body;
  const link = linkOf(machine, given, report);
  const bills = checkBilling(machine, given, report);
  const next: CheckedBlock = { state: null, bills, height, timestamps, target, link };
  if (before.state === null) return next;

  try {
    const clockMs = referenceClockMs(before.timestamps);
    const { stateRoot, receiptsRoot } = body;
    const result = referenceBlock(genesis, before.state, {
      clockMs,
      height,
      author,
      transactions: block.transactions,
    });

    if (!equalBytes(result.stateRoot, stateRoot)) {
      report('state-root', machine, `block ${node.height}: the state differs from the reference model`);
    }
    if (!equalBytes(result.receiptsRoot, receiptsRoot)) {
      report('receipts-root', machine, `block ${node.height}: the receipts differ from the reference model`);
    }

    for (const broken of referenceInvariants(genesis, result)) {
      report('conservation', machine, `block ${node.height}: ${broken}`);
    }

    const version = versionOfState(result.state);
    if (body.version !== version) report('header', machine, `block ${height}: its version is not ${version}`);

    countVersions(given.coverage, result);
    given.coverage.admissions += result.state.members.length - before.state.members.length;
    given.coverage.departures += departed(result.state) - departed(before.state);
    next.state = result.state;
  } catch (error) {
    report('validity', machine, `block ${node.height}: ${(error as Error).message}`);
  }

  return next;
}

/** Rechecks the header rules independently, from the specification. */
function checkHeaderRules(
  machine: Machine,
  { before, node }: { before: CheckedBlock; node: HeaderNode },
  report: Checkers['report'],
): void {
  const { world } = machine;
  const { params } = world.document.genesis;
  const { body } = node.signed.header;
  const spacing = params.spacingMs;
  const parentMs = before.timestamps.at(-1)!;
  const grandparentMs = before.timestamps.at(-2);
  const broken = (what: string) => report('header', machine, `block ${node.height}: ${what}`);

  if (body.height !== before.height + 1) broken('its height does not follow');
  if (body.timestampMs < parentMs + Math.ceil(spacing / 10)) broken('it comes too soon after its parent');

  let target = before.target;
  if (grandparentMs !== undefined && before.height > 0) {
    const n = BigInt(Math.min(30, Math.max(4, Math.floor(before.height / 2))));
    const st = BigInt(Math.min(Math.max(parentMs - grandparentMs, Math.ceil(spacing / 10)), 12 * spacing));
    target = (before.target * ((n - 1n) * BigInt(spacing) + st)) / (n * BigInt(spacing));
    if (target > FLOOR) target = FLOOR;
    if (target < 1n) target = 1n;
  }
  if (body.target !== target) broken(`its target is ${body.target}, not ${target}`);

  // The receiving node's clock may itself be ahead; a plan's clock offsets and jumps stay within this bound.
  const latest = machine.clock.wallMs(world.scheduler.nowMs()) + Math.max(2 * spacing, 10_000);
  if (body.timestampMs > latest) broken('it was accepted before its timestamp');
}
