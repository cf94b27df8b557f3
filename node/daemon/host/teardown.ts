/** Stops a node's parts in the reverse order of their start. */
import type { BugRecord } from '../../platform/log/bug-record.ts';
import type { Logger } from '../../platform/log/logger.ts';
import { markBug } from '../../platform/util/bugs.ts';

export interface Teardown {
  /** Registers a part that has started. */
  add(name: string, stop: () => unknown): void;
  hasParts(): boolean;
  /** A part that fails to stop is logged by its name, and the others still stop. Parts can be added again afterwards. */
  run(): Promise<void>;
}

export function createTeardown(log: Logger, bugs: BugRecord): Teardown {
  const parts: { name: string; stop: () => unknown }[] = [];

  return {
    add: (name, stop) => void parts.push({ name, stop }),
    hasParts: () => parts.length > 0,
    async run() {
      for (const { name, stop } of parts.splice(0).reverse()) {
        try {
          await stop();
        } catch (error) {
          log.error({ part: name, ...markBug(error) }, 'a component did not stop cleanly');
        }
      }
      bugs.flush();
    },
  };
}
