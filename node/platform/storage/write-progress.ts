/** Counters from which a stalled disk is recognised. They cost a write no timer and no system call. */

export interface WriteProgress {
  /** Writes that were requested and have neither succeeded nor failed. */
  readonly pending: number;
  /** Changes whenever the store finishes some work on the disk. It begins again when the store is reopened. */
  readonly finished: number;
}

export interface WriteCounter {
  /** Counts a write as pending until it settles. */
  track<T>(write: Promise<T>): Promise<T>;
  /** Counts work that is no write, but that writes have to wait for. */
  noteFinished(): void;
  read(): WriteProgress;
}

export function createWriteCounter(): WriteCounter {
  let pending = 0;
  let finished = 0;

  function settle(): void {
    pending -= 1;
    finished += 1;
  }

  return {
    track(write) {
      pending += 1;
      write.then(settle, settle);
      return write;
    },
    noteFinished() {
      finished += 1;
    },
    read: () => ({ pending, finished }),
  };
}
