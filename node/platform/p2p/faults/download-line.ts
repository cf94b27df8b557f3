import type { ShapedLinkParts } from './shaped-link.ts';

/** The payload of a TCP packet on an ordinary line. */
const PACKET_BYTES = 1448;

/** The incoming direction of one connection. */
export interface Download {
  receive(bytes: Uint8Array): void;
  /** Discards all queued bytes. */
  clear(): void;
}

export interface DownloadParts {
  /** The line's rate, or `null` while this connection is not limited. */
  bytesPerMs(): number | null;
  deliver(bytes: Uint8Array): void;
}

interface Flow extends DownloadParts {
  packets: Uint8Array[];
}

/**
 * One line that all connections of a node share. They take turns, a packet at a time, as TCP connections roughly do, so a
 * large answer of one peer delays only what that peer sends after it.
 */
export function createDownloadLine({
  nowMs,
  after,
}: Pick<ShapedLinkParts, 'nowMs' | 'after'>): (parts: DownloadParts) => Download {
  /** The flows with queued packets, in the order of their turns. */
  const waiting = new Set<Flow>();
  /** When the line began to carry the packet whose turn it is. */
  let beganMs = 0;
  let timer: { cancel(): void } | null = null;

  const pump = (): void => {
    timer?.cancel();
    timer = null;

    for (let [flow] = waiting; flow !== undefined; [flow] = waiting) {
      const packet = flow.packets[0]!;
      const dueMs = beganMs + packet.length / (flow.bytesPerMs() ?? Number.POSITIVE_INFINITY);
      if (dueMs > nowMs()) {
        timer = after(dueMs - nowMs(), pump);
        return;
      }

      beganMs = dueMs;
      flow.packets.shift();
      waiting.delete(flow);
      if (flow.packets.length > 0) waiting.add(flow);
      flow.deliver(packet);
    }
  };

  return (parts) => {
    const flow: Flow = { ...parts, packets: [] };

    return {
      receive(bytes) {
        if (flow.packets.length === 0 && flow.bytesPerMs() === null) return flow.deliver(bytes);

        for (let at = 0; at < bytes.length; at += PACKET_BYTES) {
          flow.packets.push(bytes.subarray(at, at + PACKET_BYTES));
        }

        // An idle line saves up no capacity.
        if (waiting.size === 0) beganMs = nowMs();
        waiting.add(flow);
        pump();
      },
      clear() {
        flow.packets.length = 0;
        if (waiting.delete(flow)) pump();
      },
    };
  };
}
