/** The frames of a request channel, split anywhere, against a parser that sees all bytes at once. */
import {
  createFrameReader,
  encodeFrame,
  FRAME_KINDS,
} from '../../../node/platform/p2p/requests/channel-frames.ts';
import { concatBytes } from '../../../node/platform/util/bytes.ts';
import { invariant, type Target } from '../interface.ts';

const MAX_PAYLOAD_BYTES = 100;

/** The frames within the limit, in hex, and how the bytes end. */
function parseWhole(bytes: Buffer): { frames: string[]; end: string } {
  const frames: string[] = [];

  for (let rest = bytes; rest.length > 0;) {
    if (rest.length < 10 || rest.length < 10 + rest[9]!) return { frames, end: 'truncated' };

    const length = rest.readUInt32BE();
    const kind = rest[8]!;
    const nameLength = rest[9]!;
    const isValid =
      kind === 0 ? nameLength > 0 : nameLength === 0 && (kind === 1 || (kind < 4 && length === 0));
    if (!isValid) return { frames, end: 'malformed' };

    const size = 10 + nameLength + length;
    if (rest.length < size) return { frames, end: 'truncated' };
    if (length <= MAX_PAYLOAD_BYTES) frames.push(rest.toString('hex', 0, size));
    rest = rest.subarray(size);
  }
  return { frames, end: 'complete' };
}

/** The first byte selects the size of the chunks. */
function run(input: Uint8Array): string {
  const bytes = Buffer.from(input.subarray(1));
  const chunkBytes = 1 + (input[0] ?? 0);
  const frames: string[] = [];
  const reader = createFrameReader({
    accepts: ({ payloadBytes }) => payloadBytes <= MAX_PAYLOAD_BYTES,
    onFrame: (head, payload) => void frames.push(encodeFrame(head, payload).toHex()),
  });

  let end = 'complete';
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    if (!reader.read(bytes.subarray(at, at + chunkBytes))) end = 'malformed';
    else end = reader.partial() === null ? 'complete' : 'truncated';
  }

  const expected = parseWhole(bytes);
  invariant(frames.join() === expected.frames.join(), 'the frames differ from the reference');
  invariant(end === expected.end, `ends as ${end}, in the reference as ${expected.end}`);
  return end;
}

function createSeeds(): Uint8Array[] {
  const frames = FRAME_KINDS.flatMap((kind, id) =>
    (id < 2 ? [0, 3, MAX_PAYLOAD_BYTES + 1] : [0]).map((length) =>
      encodeFrame({ kind, id, protocol: kind === 'request' ? 'status' : '' }, new Uint8Array(length).fill(7)),
    ),
  );
  return [0, 6, 255].map((chunk) => concatBytes(Uint8Array.of(chunk), ...frames));
}

export const channelTarget: Target = {
  name: 'p2p-channel',
  about: 'frames of a request channel, split anywhere: the same frames and end as a reference parser',
  maxBytes: 2048,
  briefRuns: 600,
  mustReach: ['complete', 'truncated', 'malformed'],
  open: () => ({ seeds: createSeeds(), run }),
};
