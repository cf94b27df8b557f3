/** Remembers the processes that have died while a testnet was watched, and the exits that its test has declared. */
import { listNames } from '../../node/platform/util/list-names.ts';
import { describeExit, listExited } from '../launcher/deaths.ts';
import { explainExit } from '../launcher/exits.ts';
import { readNodeProcess, type Testnet } from '../launcher/state.ts';
import type { Observation } from './invariants.ts';

interface SeenExit {
  name: string;
  text: string;
  /** It logged an error or crashed, which no declaration excuses. */
  hasFailed: boolean;
}

export interface ExitWatch {
  /** Excuses one exit of the process, past or future. */
  expect(name: string): void;
  /** Whether a declared exit of the process has not been seen yet. */
  isAwaited(name: string): boolean;
  /** Notes an exit once. Call it before the process is started again, which replaces the evidence. */
  note(name: string): void;
  judge(): Pick<Observation, 'exits' | 'exitNotes'>;
}

export function watchExits(testnet: Testnet): ExitWatch {
  const seen = new Map<string, SeenExit>();
  const declared: string[] = [];

  const identify = (name: string): string => `${name} ${readNodeProcess(testnet.dir, name)?.startedMs}`;
  const explain = (name: string): SeenExit => {
    const cause = explainExit(testnet.dir, name)?.cause;
    return { name, text: describeExit(testnet, name), hasFailed: cause === 'bug' || cause === 'error' };
  };

  const match = (exits: readonly SeenExit[]) => {
    const unused = [...declared];
    const takeDeclaration = ({ name, hasFailed }: SeenExit): boolean =>
      !hasFailed && unused.includes(name) && unused.splice(unused.indexOf(name), 1).length > 0;

    const { excused = [], unexcused = [] } = Object.groupBy(exits, (exit) =>
      takeDeclaration(exit) ? 'excused' : 'unexcused',
    );
    return { excused, unexcused, unused };
  };

  return {
    expect: (name) => void declared.push(name),
    isAwaited: (name) => match([...seen.values()]).unused.includes(name),
    note: (name) => void seen.getOrInsertComputed(identify(name), () => explain(name)),
    judge() {
      const unseen = listExited(testnet).filter((name) => !seen.has(identify(name)));
      const { excused, unexcused, unused } = match([...seen.values(), ...unseen.map(explain)]);
      const describe = (title: string, names: string[]): string[] =>
        names.length === 0 ? [] : [`${title}: ${listNames(names)}`];

      return {
        exits: unexcused.map(({ name, text }) => ({
          invariant: 'no node dies by itself',
          nodes: [name],
          heights: [],
          detail: `${name} ${text}${unused.includes(name) ? ', which expectExit does not excuse' : ''}`,
        })),
        exitNotes: [
          ...describe(
            'exited as expected',
            excused.map(({ name }) => name),
          ),
          ...describe('expected to exit, but did not', unused),
        ],
      };
    },
  };
}
