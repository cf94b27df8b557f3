/** Simulates the regulator and the operators of a plan whose miners change. The first core node is the regulator's. */
import { heightOf, pendingSets } from '../../../chain/consensus/miner-set.ts';
import type { Core } from '../../../chain/core/node.ts';
import { openSteps } from '../../../chain/market/windows.ts';
import { indexOfKey, MIN_MINERS, NO_KEY } from '../../../chain/protocol/authorities.ts';
import { AUTHORITY_ROLES, type AuthorityChange } from '../../../chain/protocol/authority-types.ts';
import { blockId, createBody } from '../../../chain/protocol/codec.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import type { SimCommunity } from '../engine/community.ts';
import type { Simulation } from '../engine/simulation.ts';
import type { Machine, Observer } from '../engine/world.ts';
import type { Checkers } from './checker-types.ts';
import { hashRate } from './faults.ts';
import { checkpointOf } from './finality-checker.ts';
import type { Plan } from './plan.ts';

export interface RunContext {
  readonly plan: Plan;
  readonly community: SimCommunity;
  readonly checkers: Checkers;
}

/** The first change that is due and possible at the tip. A re-keyed miner moves to its meter key. */
function dueChange(
  { plan, community: { members } }: RunContext,
  { chain }: Core,
  nowMs: number,
): AuthorityChange | null {
  const { state } = chain.execution(chain.tip());
  const keys = state.miners().map(({ key }) => key);

  for (const { atMs, remove, add } of plan.minerChanges?.changes ?? []) {
    const oldKey = remove === null ? NO_KEY : members[remove]!.account.publicKey;
    const newKey = add === null ? NO_KEY : members[add]![add === remove ? 'meter' : 'account'].publicKey;
    const isDone = add === null ? indexOfKey(keys, oldKey) < 0 : indexOfKey(keys, newKey) >= 0;
    const isPossible = add === null ? keys.length > MIN_MINERS : state.member(add).status === STATUS.active;
    if (atMs <= nowMs && !isDone && isPossible)
      return { role: AUTHORITY_ROLES.indexOf('miner'), oldKey, newKey, member: add ?? 0, threshold: 0 };
  }
  return null;
}

/** Repeated at every tip until the change is on the chain. */
export function minerDecrees(cast: RunContext, node: number, core: Core, nowMs: number): Transaction[] {
  if (cast.plan.minerChanges === null || node !== cast.plan.core[0]) return [];
  const payload = dueChange(cast, core, nowMs);
  if (payload === null) return [];
  const { chain } = core;
  const step = Math.max(0, openSteps(chain.rules.genesis, core.clockMs()).end - 1);
  const sequence = chain.execution(chain.tip()).state.market().adminSequence;
  return [cast.community.decree(createBody({ kind: 'authority', step, account: 0, sequence, payload }))];
}

interface Checkpoint {
  readonly id: Uint8Array;
  readonly height: number;
  readonly signedMs: number;
}

/** The last pending change, once every running survivor has it on its chain. */
function chooseCheckpoint(cast: RunContext, { core, world }: Machine): Checkpoint | null {
  const signedMs = world.scheduler.nowMs();
  const { chain } = core!;
  const last = pendingSets(chain.minerSchedule(chain.tip())).at(-1);
  if (last === undefined || dueChange(cast, core!, signedMs) !== null) return null;
  const id = blockId(last.signed.header);
  const height = heightOf(last);
  const isShared = cast.plan.core.every((node) => {
    const other = world.machines[node]!.core?.chain;
    return other?.mainChainAt(height)?.idHex === id.toHex();
  });
  return isShared ? { id, height, signedMs } : null;
}

/** Operators accept the checkpoint one by one; no node may follow the recovery earlier. */
export function withRecovery(observer: Observer, cast: RunContext): Observer {
  const { plan, checkers } = cast;
  const delays = plan.minerChanges?.acceptAfterMs;
  if (!delays) return observer;

  let checkpoint: Checkpoint | null = null;
  const hasAccepted = ({ index, world }: Machine) =>
    checkpoint !== null &&
    world.scheduler.nowMs() >= Math.min(checkpoint.signedMs + (delays[index] ?? 0), plan.safetyMs);

  return {
    ...observer,
    onEvent(machine, ...rest) {
      observer.onEvent?.(machine, ...rest);
      if (hasAccepted(machine)) machine.core?.chain.checkpoints.accept(checkpoint!.id);
    },
    onNotice(machine, notice) {
      observer.onNotice?.(machine, notice);
      if (notice.type !== 'tip') return;

      if (machine.index === plan.core[0]) checkpoint ??= chooseCheckpoint(cast, machine);
      const recovers = notice.connected.some(({ node }) => checkpointOf(node.signed.header.body) !== null);
      if (recovers && !hasAccepted(machine))
        checkers.report('recovery', machine, 'follows a checkpoint that its operator has not accepted');
    },
  };
}

const HANDOVER_SPACINGS = 600;

/** After healing, every change comes into force and the last set finalises blocks of its own. */
export async function checkHandover(simulation: Simulation, cast: RunContext): Promise<void> {
  const { plan, checkers } = cast;
  if (plan.minerChanges === null || checkers.violations.length > 0) return;

  const isBehind = ({ core }: Machine): boolean => {
    const { chain } = core!;
    const { inForce, decreed, sinceHeight } = chain.minerSchedule(chain.tip());
    return (
      inForce !== decreed ||
      chain.final().height <= sinceHeight ||
      dueChange(cast, core!, plan.safetyMs) !== null
    );
  };

  const machines = plan.core.map((node) => simulation.machines[node]!);
  for (const node of plan.core) simulation.setHashRate(node, hashRate(plan, node));
  for (let i = 0; i < HANDOVER_SPACINGS && machines.some(isBehind); i++) await simulation.run(plan.spacingMs);

  const behind = machines.find(isBehind);

  // After a restart, the checkers see the changes replayed from disk.
  simulation.crash(plan.core[0]!);
  await simulation.restart(plan.core[0]!);
  if (behind !== undefined) checkers.report('handover', behind, 'the changed miners finalise nothing');
}
