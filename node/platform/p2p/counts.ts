/** Counts for the node's metrics. No label holds a peer's id or text, so their number is bounded. */

/** Each key is the values of its labels, joined by commas. */
export interface NetworkCounts {
  /** By topic, verdict and reason. */
  readonly verdicts: Record<string, number>;
  /** By code. */
  readonly penalties: Record<string, number>;
  /** This node's own requests, by protocol and error code. */
  readonly failedRequests: Record<string, number>;
}

export function createCounts(): NetworkCounts {
  return { verdicts: {}, penalties: {}, failedRequests: {} };
}

export function count(counts: Record<string, number>, ...labels: string[]): void {
  const key = labels.join();
  counts[key] = (counts[key] ?? 0) + 1;
}
