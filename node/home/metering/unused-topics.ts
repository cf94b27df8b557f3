/** Remembers where a meter publishes in vain, such as under a mistyped device name. */
import { mappingOf } from './mappings.ts';
import type { MeterSource } from './meter-source.ts';

const MAX_TOPIC_CHARS = 300;

export interface UnusedTopics {
  /** Notes a message of a meter's connection. `isRead`: the node reads its topic. */
  note(meter: MeterSource, connection: object, topic: string, isRead: boolean): void;
  /** Null if there is none since the meter's last message on a topic that is read. */
  find(meterId: string): string | null;
}

/** A device also publishes its status, so the topic with the most expected levels is taken for that of its readings. */
function countExpectedLevels(meter: MeterSource, topic: string): number {
  const expected = new Set(mappingOf(meter).filters.flatMap((filter) => filter.split('/')));
  return topic.split('/').filter((level) => expected.has(level)).length;
}

export function trackUnusedTopics(): UnusedTopics {
  const closest = new Map<string, { topic: string; levels: number }>();
  const working = new WeakSet<object>();

  return {
    note(meter, connection, whole, isRead) {
      if (isRead) {
        working.add(connection);
        closest.delete(meter.meterId);
      }
      if (working.has(connection)) return;

      const topic = whole.slice(0, MAX_TOPIC_CHARS);
      const levels = countExpectedLevels(meter, topic);
      if (levels >= (closest.get(meter.meterId)?.levels ?? 0)) closest.set(meter.meterId, { topic, levels });
    },
    find: (meterId) => closest.get(meterId)?.topic ?? null,
  };
}
