import { expect, it } from 'vitest';
import type { Agent, AgentEvent } from '../../../home/agent/interface.ts';
import { guardAgent } from './agent-guard.ts';

it('a failed agent waits for the next event, whatever wake time it requested', () => {
  const agent = {
    step({ type }: AgentEvent) {
      if (type === 'tick') throw new Error('unheard of');
      return [];
    },
    nextTickMs: () => 5,
  } as unknown as Agent;
  const failures: string[] = [];
  const guarded = guardAgent(agent, ({ code, message }) => void failures.push(`${code}: ${message}`));
  expect(guarded.nextTickMs()).toBe(5);
  expect(guarded.step({ type: 'tick', nowMs: 5 })).toEqual([]);
  expect(guarded.nextTickMs()).toBeNull();
  expect(failures).toEqual([`AGENT_FAILED: the household's agent failed at "tick": unheard of`]);
  guarded.step({ type: 'failed', nowMs: 6, step: 0, account: 1 });
  expect(guarded.nextTickMs()).toBe(5);
});
