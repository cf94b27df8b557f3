import { expect, it } from 'vitest';
import { createTestChain, fakeNode } from '../../consensus/testing/helpers.ts';
import { blockId } from '../../protocol/codec.ts';
import { isAvoided } from './rewind.ts';

const MINUTE = 60_000;
const WALL_MS = 1_800_000_000_000;
const { signed } = fakeNode(createTestChain().genesisNode, { author: 1 });

it.each([
  { stored: 'ten minutes ago', minutes: -10, avoidedMinutes: 20 },
  { stored: 'by a clock that was a day ahead', minutes: 1440, avoidedMinutes: 30 },
])(
  'avoids a branch that was abandoned $stored for $avoidedMinutes minutes',
  ({ minutes, avoidedMinutes }) => {
    const branch = { firstId: blockId(signed.header), atMs: WALL_MS + minutes * MINUTE };
    const machine = { abandoned: [branch], avoidedUntilMs: new Map() };
    const avoids = (monoMs) => isAvoided({ ...machine, now: { wallMs: WALL_MS + monoMs, monoMs } }, signed);

    expect([0, avoidedMinutes * MINUTE - 1, avoidedMinutes * MINUTE].map(avoids)).toEqual([
      true,
      true,
      false,
    ]);
  },
);
