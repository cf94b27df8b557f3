/** Resource limits of the RPC server. */
export interface RpcLimits {
  maxBodyBytes: number;
  /** Nested arrays and objects. */
  maxDepth: number;
  maxBatch: number;
  /** UTF-8 bytes of one response; for a batch, of all its responses together. */
  maxResponseBytes: number;
  /** A connection that has closed counts until its work has ended, and so does a WebSocket client. */
  maxConnections: number;
  /** JSON-RPC requests over HTTP that run at once; further ones wait. */
  maxInFlight: number;
  /** Bytes of the bodies above `largeBodyBytes` that run at once, once for those with writes and once for the others. */
  maxParsedBytes: number;
  largeBodyBytes: number;
  /** Batches that go on at once with more than `largeBatchBytes` of responses; further ones wait. */
  maxLargeBatches: number;
  largeBatchBytes: number;
  /** Waiting pipelined requests, over all connections; the next is refused. */
  maxPipelinedRequests: number;
  /** Bytes of their bodies above which a body is read only in its turn. */
  maxPipelinedBytes: number;
  maxWebSocketClients: number;
  maxSubscriptionsPerClient: number;
  /** Reading from a WebSocket client pauses while its queue has reached both. */
  maxQueuedMessages: number;
  maxQueuedBytes: number;
  /** Bytes in the queues of all WebSocket clients above which none is read ahead. */
  maxAllQueuedBytes: number;
  /** Bytes buffered for a WebSocket client above which further events are dropped and counted. */
  maxBufferedBytes: number;
  /** Events queued while a subscription replays past blocks. */
  maxWaitingEvents: number;
  headersTimeoutMs: number;
  requestTimeoutMs: number;
  keepAliveTimeoutMs: number;
  /** Interval between WebSocket pings; a client that has not responded by the next one is disconnected. */
  heartbeatMs: number;
}

export const DEFAULT_LIMITS: RpcLimits = {
  maxBodyBytes: 1024 * 1024,
  maxDepth: 32,
  maxBatch: 100,
  maxResponseBytes: 8 * 1024 * 1024,
  maxConnections: 256,
  maxInFlight: 128,
  maxParsedBytes: 1024 * 1024,
  largeBodyBytes: 8 * 1024,
  maxLargeBatches: 8,
  largeBatchBytes: 256 * 1024,
  maxPipelinedRequests: 4096,
  maxPipelinedBytes: 32 * 1024 * 1024,
  maxWebSocketClients: 64,
  maxSubscriptionsPerClient: 16,
  maxQueuedMessages: 16,
  maxQueuedBytes: 1024 * 1024,
  maxAllQueuedBytes: 16 * 1024 * 1024,
  maxBufferedBytes: 1024 * 1024,
  maxWaitingEvents: 1024,
  headersTimeoutMs: 5000,
  requestTimeoutMs: 15_000,
  keepAliveTimeoutMs: 5000,
  heartbeatMs: 30_000,
};
