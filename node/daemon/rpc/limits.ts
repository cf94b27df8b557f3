/** Resource limits of the RPC server. */
export interface RpcLimits {
  maxBodyBytes: number;
  /** Nested arrays and objects. */
  maxDepth: number;
  maxBatch: number;
  /** UTF-8 bytes of one response; for a batch, of all its responses together. */
  maxResponseBytes: number;
  maxConnections: number;
  /** Concurrent HTTP requests. */
  maxInFlight: number;
  maxWebSocketClients: number;
  maxSubscriptionsPerClient: number;
  /** Queued messages of a WebSocket client at which reading from it pauses. */
  maxQueuedMessages: number;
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
  maxWebSocketClients: 64,
  maxSubscriptionsPerClient: 16,
  maxQueuedMessages: 16,
  maxBufferedBytes: 1024 * 1024,
  maxWaitingEvents: 1024,
  headersTimeoutMs: 5000,
  requestTimeoutMs: 15_000,
  keepAliveTimeoutMs: 5000,
  heartbeatMs: 30_000,
};
