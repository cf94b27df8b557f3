/** Runs the actions on a testnet, one at a time, and keeps the outcome of the last one. */
import { useSyncExternalStore } from 'react';
import type { ParamsInput, Result } from '../../../daemon/rpc/schema/methods.ts';
import { createListeners } from '../listeners.ts';
import { messages } from '../messages.ts';
import { call, isUnanswered, type RpcFailure } from './client.ts';
import { onOutage, readOutage } from './outage.ts';
import { queryClient } from './queries.ts';
import { onToken, readToken } from './token.ts';

export type Act = ParamsInput<'lab_act'>;
export type Advance = { readonly blocks: number } | { readonly steps: number };
type Answer = Result<'lab_act'>;

/** The nodes that an action takes away, among them this page's, and the command that brings them back. */
export interface Stop {
  readonly nodes: readonly string[];
  readonly undo: string;
}

interface Unanswered {
  readonly label: string;
  readonly stop: Stop | undefined;
}

/** `id` names the button that began the action. */
export type Action =
  | ({ readonly state: 'running'; readonly id: string } & Unanswered)
  | { readonly state: 'answered'; readonly answer: Answer }
  | ({ readonly state: 'failed'; readonly failure: RpcFailure } & Unanswered);

let action: Action | null = null;
const listeners = createListeners();

function setAction(next: Action | null): void {
  action = next;
  listeners.notify();
}

const readAction = (): Action | null => action;

/** The running action, or the last one until it is dismissed. */
export const useAction = (): Action | null =>
  useSyncExternalStore(listeners.subscribe, readAction, readAction);

/** Whether the running action takes this page's node away. A pause runs until the node is resumed. */
export function useIsStoppingSelf(): boolean {
  const current = useAction();
  return current?.state === 'running' && current.stop !== undefined;
}

/** The nodes that went with this page's node, which therefore could not report it. None once it has answered. */
let stoppedNodes: readonly string[] = [];

export const listStoppedNodes = (): readonly string[] => stoppedNodes;

export const dismissAction = (): void => setAction(null);

function dismissFailure(code: string): void {
  if (action?.state === 'failed' && action.failure.code === code) dismissAction();
}

// A failure leaves the screen with its cause.
onOutage(() => {
  if (readOutage() !== null) return;
  stoppedNodes = [];
  dismissFailure('NODE_UNREACHABLE');
});
onToken(() => readToken() !== null && dismissFailure('RPC_UNAUTHORISED'));

/** Does nothing while another action runs. The action ends once the page shows its effect. */
export async function runAction(
  id: string,
  label: string,
  send: () => Promise<Answer>,
  stop?: Stop,
): Promise<void> {
  if (action?.state === 'running') return;
  stoppedNodes = stop?.nodes ?? [];
  setAction({ state: 'running', id, label, stop });

  try {
    const answer = await send();
    stoppedNodes = [];
    await queryClient.invalidateQueries();
    setAction({ state: 'answered', answer });
  } catch (error) {
    const failure = error as RpcFailure;
    if (!isUnanswered(failure)) stoppedNodes = [];
    setAction({ state: 'failed', label, stop, failure });
    void queryClient.invalidateQueries();
  }
}

/** Advances the testnet's clock, and words the result like a command's. */
export async function advance(goal: Advance): Promise<Answer> {
  const { settledStep, height, durationMs, finalityStall } = await call('lab_advance', goal);
  const flag = 'blocks' in goal ? `--blocks ${goal.blocks}` : `--steps ${goal.steps}`;

  const lines = [messages.app.clock.advanced(settledStep, height)];
  if (finalityStall !== undefined) lines.push(`${finalityStall.message}; ${finalityStall.remedy}`);

  const command = `wattmesh testnet advance ${flag}`;
  return { ok: true, exitCode: 0, command, output: lines.join('\n'), durationMs };
}
