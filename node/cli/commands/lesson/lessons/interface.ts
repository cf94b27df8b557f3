/** A lab: a question, what to do on a running testnet, and a check that asks the nodes and files, never a list of answers. */
import type { RpcClient } from '../../../../rpc/client.ts';

export interface Attempt {
  /** A node of the testnet; with its token. */
  client: Pick<RpcClient, 'call'>;
  /** File that the student has made. */
  file: string | undefined;
  /** What the student answers. */
  answer: string | undefined;
  signal: AbortSignal;
}

/** One thing that was looked at, and what was found. */
export interface Mark {
  ok: boolean;
  text: string;
}

export interface Lesson {
  name: string;
  question: string;
  minutes: number;
  /** Commands and what to look at, in their order. */
  steps: readonly string[];
  check(attempt: Attempt): Promise<Mark[]>;
}
