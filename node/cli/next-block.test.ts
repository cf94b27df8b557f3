/** Commands that wait for the chain ask a manual clock for blocks, and not for ever. */
import { beforeEach, expect, it } from 'vitest';
import { markRunning, runWithNodes } from './testing/fake-node.ts';
import { enterSandbox } from './testing/sandbox.ts';

const STALL = { isCertain: true, message: 'finality has stopped', remedy: 'start n02' };

beforeEach(() => {
  enterSandbox();
  markRunning('home');
});

/** Each block settles a step. `answer` gives further answers from the number of blocks so far. */
async function runOnManualClock(typed, answer, advanced = {}) {
  let blocks = 0;
  const result = await runWithNodes(`${typed} --data-dir home`, {
    node_info: { pacedClock: { testnet: { dir: '/net', manualClock: true } } },
    lab_advance() {
      if (++blocks > 100) return new Error('no limit');
      return { from: { step: blocks + 1 }, step: blocks + 2, settledStep: blocks, ...advanced };
    },
    ...answer(() => blocks),
  });
  return { ...result, blocks };
}

function order(until, readStatus, advanced) {
  const answer = (countBlocks) => ({
    market_submitOrder: { step: 3 },
    chain_getInfo: { finality: { depth: 2 } },
    tx_get: () => ({ status: readStatus(countBlocks()) }),
  });
  return runOnManualClock(`market order buy --kwh 1 --max 0.18 --wait ${until}`, answer, advanced);
}

it('moves the clock until an order is mined, with the token and time for it, and says so', async () => {
  const { code, err, blocks, calls, targets } = await order('mined', (count) =>
    count < 2 ? 'pending' : 'included',
  );

  expect([code, blocks]).toEqual([0, 2]);
  expect(err).toContain('advanced the manual clock from step 2 to step 4');

  const { token, timeoutMs } = targets[calls.findIndex(([method]) => method === 'lab_advance')];
  expect([token, timeoutMs > 195_000]).toEqual(['home', true]);
});

// The order's step is settled with the third block.
it.each([
  ['mined', 'pending', {}, 3, 'look for a fault'],
  ['final', 'included', {}, 3 + 5 * 2, 'look for a fault'],
  ['final', 'included', { finalityStall: STALL }, 1, 'start n02'],
  ['final', 'included', { finalityStall: { ...STALL, isCertain: false } }, 3 + 5 * 2, 'start n02'],
])(
  'gives up on an order that is not %s but %s, beside %j',
  async (until, status, advanced, count, remedy) => {
    const { err, blocks } = await order(until, () => status, advanced);

    expect(blocks).toBe(count);
    expect(err).toContain('TX_WAIT_TIMEOUT');
    expect(err).toContain(`do not submit it again; ${remedy}`);
  },
);

it.each([
  ['sees them', 1, 6, 'the chain advanced from block 0 to 6'],
  ['is cut off', 0, 30, 'within 30 blocks'],
])("a lesson's check on a node that %s asks for blocks", async (_, growth, count, text) => {
  const { out, err, blocks } = await runOnManualClock('lesson check finality', (countBlocks) => ({
    chain_getInfo: () => ({ height: growth * countBlocks() }),
  }));

  expect(blocks).toBe(count);
  expect(out + err).toContain(text);
});
