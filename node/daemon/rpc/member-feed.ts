/** The topic `member` on the server: where its state comes from, and how one subscriber gets it. */

/** The member's state after a reading. The texts are the JSON of an event's data. */
export interface MemberUpdate {
  /** Rises by one with each change. */
  readonly version: number;
  /** What differs from the previous version. */
  readonly changes: string;
  getSnapshot(): string;
}

export interface MemberFeed {
  hasMember(): boolean;
  /** Calls `listener` after each reading, the first of which starts now. Returns the function that stops it. */
  follow(hasToken: boolean, listener: (update: MemberUpdate) => void): () => void;
}

/**
 * Creates the listener of one subscriber. It sends one event at a time, so a client that stops reading holds no more
 * than that. If the client has `missed` changes meanwhile, its next event is a snapshot.
 */
export function createMemberSender(
  send: (data: string, missed: number) => Promise<void>,
): (update: MemberUpdate) => Promise<void> {
  let latest: MemberUpdate;
  let sentVersion: number | null = null;
  let isSending = false;

  return async (update) => {
    latest = update;
    if (isSending) return;

    isSending = true;
    while (latest.version !== sentVersion) {
      const missed = sentVersion === null ? 0 : latest.version - sentVersion - 1;
      const data = sentVersion === null || missed > 0 ? latest.getSnapshot() : latest.changes;
      sentVersion = latest.version;
      await send(data, missed);
    }
    isSending = false;
  };
}
