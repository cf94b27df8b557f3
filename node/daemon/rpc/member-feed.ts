/** The topic `member` on the server: where its state comes from, and how one subscriber gets it. */

/** The member's state after a reading, as the JSON of an event's data. */
export interface MemberUpdate {
  /** Rises by one with each change. */
  readonly version: number;
  readonly snapshot: string;
  /** What differs from the previous version. */
  readonly changes: string;
}

export interface MemberFeed {
  /** False on a node that is not a member. */
  hasMember(): boolean;
  /** Calls `listener` after each reading, the first of which starts now. Returns the function that stops it. */
  follow(hasToken: boolean, listener: (update: MemberUpdate) => void): () => void;
}
