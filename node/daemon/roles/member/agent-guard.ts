/** Isolates agent failures, so that the node's block processing, meter and oracle keep running. */
import type { Agent } from '../../../home/agent/interface.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

/**
 * Wraps an agent so that it never throws. On failure its effects are dropped, `onFailure` receives AGENT_FAILED, and
 * the agent runs again on the next block or message.
 */
export function guardAgent(agent: Agent, onFailure: (error: WattmeshError) => void): Agent {
  let hasFailed = false;
  return {
    ...agent,
    step(event) {
      try {
        const effects = agent.step(event);
        hasFailed = false;
        return effects;
      } catch (error) {
        hasFailed = true;
        onFailure(failure(event.type, error));
        return [];
      }
    },
    // No timer after a failure: the scheduled action could fail again in a busy loop.
    nextTickMs: () => (hasFailed ? null : agent.nextTickMs()),
  };
}

function failure(event: string, cause: unknown): WattmeshError {
  const why = cause instanceof Error ? cause.message : String(cause);
  return new WattmeshError({
    code: 'AGENT_FAILED',
    message: `the household's agent failed at "${event}": ${why}`,
    remedy:
      'the node keeps running; untraded energy is settled with the grid. To place orders manually: wattmesh market order',
    cause,
  });
}
