/** What a node and the process that runs it give each other. */

export interface NodeControl {
  /** Logs the error that ends the process, with its stack, to the node's log. */
  logFatal(error: unknown): void;
  logWarning(message: string): void;
  /** Waits for a start that is under way. */
  stop(): Promise<void>;
}

export interface StartOptions {
  dataDir: string;
  workerUrl: URL;
  /** Folder of the built dashboard; absent: none is served. */
  pagesDir?: string;
  /** From the command line: overrides the configured negotiation strategy. */
  strategyFile?: string | undefined;
  /** From the command line, each `NAME=VALUE`; they override the environment and the file. */
  settings?: readonly string[];
  /** Set by `wattmesh dev`, whose simulated home has no readings to protect. */
  hasSimulatedMeter?: boolean | undefined;
  /** Progress of a node that waits for its admission, its checkpoint or a long sync. */
  onWaiting?: (message: string) => void;
  /** Receives the node's addresses, and news of its admission, mining and warnings, as text for people. */
  narrate?: ((message: string) => void) | undefined;
  /** Called before the node first opens its ports. From then on, ending the process without `stop` leaves traces. */
  onOpening?: (node: NodeControl) => void;
  /** Makes `stop` imitate a kill once it is aborted: the node handles nothing more, and its connections are reset. */
  killed?: AbortSignal;
  /** Called when an operator requests a shutdown. */
  onShutdown: () => void;
  /** Called on a fatal error, after the node has stopped. */
  onFatal: (error: unknown, tipHeight?: number) => void;
}
