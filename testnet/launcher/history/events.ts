/** The events of a testnet's history. The test kit exports these types, so they import nothing. */

export interface TestnetBlock {
  height: number;
  hash: string;
  /** The node that mined it, or else its member id. */
  miner?: string;
  /** Of a block that a reorganisation dropped: the ids that the nodes recorded. */
  transactions?: string[];
}

/** One thing that happened, on one node or on several. */
export interface TestnetEvent {
  /** Unix ms on the chain's clock, when it happened to the first of `nodes`. */
  atMs: number;
  /** When it happened to the last. */
  lastAtMs: number;
  /**
   * The types from `accepted` on belong to the transaction `id`, and without an `id` to `block`. `unknown`: its window
   * closed, and the node cannot see whether a block included it.
   */
  type:
    | 'fault'
    | 'faultEnded'
    | 'start'
    | 'stop'
    | 'save'
    | 'reorg'
    | 'loss'
    | 'refusal'
    | 'finalityStalled'
    | 'finalityResumed'
    | 'stranded'
    | 'strandedEnded'
    | 'accepted'
    | 'mined'
    | 'orphaned'
    | 'pending'
    | 'dropped'
    | 'final'
    | 'unknown';
  /** Empty for a fault that names its nodes in `text`, such as a partition. */
  nodes: string[];
  /** For people; it may be reworded. */
  text: string;
  /** The kind of a fault, such as `partition`, `kill` or `skew`. */
  fault?: string;
  id?: string;
  block?: TestnetBlock;
  /**
   * `blocks` are the dropped ones, oldest first, and `writes` the ids of the clients' writes in them.
   * `wasLost`: the node had lost them, and then took another branch.
   */
  reorg?: { depth: number; forkHeight: number; blocks: TestnetBlock[]; writes: string[]; wasLost?: true };
  /** The blocks that a node had when it stopped, and lacked at its next start. `hash` is that of the highest. */
  loss?: { fromHeight: number; toHeight: number; hash: string };
  /** Of a refusal: the error code of the rule that `block` breaks. */
  rule?: string;
  /** Where finality stalled or resumed, or a stranded node's final block. */
  finalHeight?: number;
}

/** What happened in a testnet, oldest first. */
export interface TestnetHistory {
  events: TestnetEvent[];
  /** What `events` leaves out. `races` are reorganisations of one block that undid no client's write. */
  omitted: { blocks: number; agentTransactions: number; races: number };
  /** Why the history may be incomplete: a journal is missing, damaged, cut off or from an earlier release. */
  notes: string[];
}
