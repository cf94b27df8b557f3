/** Keeps a mistake of the agent to itself: blocks, meter and oracle of its node go on. */
import type { Agent } from '../../agent/interface.ts';
import { WattmeshError } from '../../util/errors.ts';

/**
 * An agent that never throws. What it was about to do is left out, `onFailure` is told AGENT_FAILED, and it has its next
 * turn with the next block or message.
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
    // What it wanted to do at a time may fail then again and again, without a pause.
    nextTickMs: () => (hasFailed ? null : agent.nextTickMs()),
  };
}

function failure(event: string, cause: unknown): WattmeshError {
  const why = cause instanceof Error ? cause.message : String(cause);
  return new WattmeshError({
    code: 'AGENT_FAILED',
    message: `the household's agent failed at "${event}": ${why}`,
    remedy:
      'the node keeps running; untraded energy is settled with the aggregator. To place orders manually: wattmesh market order',
    cause,
  });
}
