/**
 * A chain's first blocks are so easy that miners who begin together all find each of them. A local testnet's launcher
 * lets them take turns. Across machines there is no launcher, so each miner waits for its own turn.
 */
import { chainClock } from '../../platform/time/clock.ts';
import type { LiveNode } from './assembly.ts';

/** These blocks raise the difficulty about fivefold. */
const FIRST_BLOCKS = 8;

/** Returns the handler for new tips; null if there are no turns to take. */
export function takeTurns({ assembly, chain: { core }, testnet, runtime }: LiveNode): (() => void) | null {
  const { config, teardown } = assembly;
  const { timeMs, params, miners } = core.chain.rules.genesis;
  // After this time everybody mines, so that an absent miner does not hold up the chain.
  const leftMs = timeMs + (FIRST_BLOCKS * params.spacingMs) / 2 - chainClock.wallMs();
  if (testnet === null || config.lab !== null || !config.roles.includes('miner') || leftMs <= 0) return null;

  let isOver = false;
  const update = (): void => {
    if (isOver) return;
    const { height } = core.chain.tip();
    isOver = height >= FIRST_BLOCKS;
    switchMining(isOver || miners[height % miners.length]!.member === config.member);
  };

  const switchMining = (isTurn: boolean): void => {
    const on = isTurn && config.mining.enabled;
    if (on !== core.mining()) runtime().dispatch({ type: 'setMining', on });
  };

  const cancel = chainClock.after(leftMs, () => {
    isOver = true;
    switchMining(true);
  });
  teardown.add('first blocks', cancel);

  update();
  // The runtime is still performing the effects of the new tip.
  return () => queueMicrotask(update);
}
