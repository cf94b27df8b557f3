/** Records how many miners run during a scenario, and how many finality needs. */
import { countMiners } from '../../node/daemon/testnet-support/quorum.ts';
import { askQuorumFacts } from '../../node/daemon/testnet-support/quorum-facts.ts';
import type { MinerSample } from './timeline.ts';

/** Between faults, only a crash, a change of seats or another terminal changes the count. */
const PERIOD_MS = 5000;

export interface MinerLog {
  /** Takes a sample now. Call it after each fault. */
  sample(): void;
  /** Takes no more samples, and returns those taken, in order. */
  stop(): Promise<MinerSample[]>;
}

export function startMinerLog(dir: string, nowMs: () => number): MinerLog {
  const samples: Promise<MinerSample[]>[] = [];

  const sample = (): void => {
    const chainMs = nowMs();
    const taken = askQuorumFacts(dir).then((facts) =>
      facts === null ? [] : [{ chainMs, ...countMiners(facts) }],
    );

    // `stop` throws its error, which must not count as unhandled until then.
    taken.catch(() => {});
    samples.push(taken);
  };

  sample();
  const timer = setInterval(sample, PERIOD_MS);

  return {
    sample,
    async stop() {
      clearInterval(timer);
      return (await Promise.all(samples)).flat();
    },
  };
}
