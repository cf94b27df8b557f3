/** A lab: a question, steps to run on a testnet, and a check that queries nodes and files instead of an answer key. */
import type { RpcClient } from '../../../../daemon/rpc/client.ts';

export interface Attempt {
  /** Authenticated client of a testnet node. */
  client: Pick<RpcClient, 'call'>;
  /** The file that the student submits. */
  file: string | undefined;
  /** The student's answer. */
  answer: string | undefined;
  /** Call it between two polls of the chain. Rejects when the user interrupts. */
  passTime(): Promise<void>;
}

/** The result of one check. */
export interface Mark {
  ok: boolean;
  text: string;
}

export interface Lesson {
  name: string;
  question: string;
  minutes: number;
  /** Instructions, in order. */
  steps: readonly string[];
  check(attempt: Attempt): Promise<Mark[]>;
}
