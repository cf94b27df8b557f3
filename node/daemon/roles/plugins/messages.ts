/** Messages between the main thread and a plug-in worker; structured clones of plain data. */
import type { MessagePort } from 'node:worker_threads';

export interface PluginKind {
  /** Functions that the default export must have. */
  readonly methods: readonly string[];
  readonly optionalMethods?: readonly string[] | undefined;
  /** If set, `Math.random` is seeded, results are awaited, and errors name their line. */
  readonly scriptSeed?: bigint | undefined;
  /** The second argument is a proposal, and each answer is `{ result, hasReadProposal }`. */
  readonly takesProposals?: boolean | undefined;
}

export interface PluginThreadData extends PluginKind {
  /** The plug-in's file as a URL. */
  readonly url: string;
  readonly port: MessagePort;
  /** One Int32: the number of responses sent so far. */
  readonly answers: SharedArrayBuffer;
}

export interface PluginCall {
  readonly method: string;
  /** All arguments except the random number generator, which the worker creates from the seed. */
  readonly args: readonly unknown[];
  /** Two words of 32 bits. */
  readonly seed: readonly [number, number];
}

export type PluginAnswer =
  /** Sent once before the first call; lists the optional functions that the plug-in implements. */
  | {
      readonly type: 'loaded';
      readonly name: string | null;
      readonly measure: string | null;
      readonly optionalMethods: readonly string[];
    }
  | { readonly type: 'unusable'; readonly why: string }
  | { readonly type: 'value'; readonly value: unknown }
  | { readonly type: 'threw'; readonly message: string };
