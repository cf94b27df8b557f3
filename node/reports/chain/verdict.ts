/** Results of the checks that end a testnet or simulation run. */

export interface NodeVerdict {
  name: string;
  peerId: string | null;
  /** It holds headers and proofs alone. */
  isLight: boolean;
  /** Common final height, and the block and state there. */
  height: number;
  hash: string | null;
  stateRoot: string | null;
  /** Every block up to the height was read back and executed again without a difference. */
  verified: boolean;
  /** Why not, in words. */
  problem: string | null;
  /** The block that failed, where one did. */
  failedHeight: number | null;
}

export interface Check {
  name: string;
  ok: boolean;
  detail: string;
  /** Where it failed; absent: it did not, or in no place of its own. */
  nodes?: readonly string[];
  heights?: readonly number[];
}

export interface Verdict {
  nodes: NodeVerdict[];
  checks: Check[];
}
