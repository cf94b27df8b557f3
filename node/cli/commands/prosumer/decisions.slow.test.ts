import { beforeEach, expect, it } from 'vitest';
import { ask, readExample } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

it("names a testnet's chosen and rejected partners by their nodes", async () => {
  const [example] = readExample('prosumer_getDecisions').negotiations;
  const negotiations = [{ ...example, partner: 'p-0001', others: [{ member: 'p-0002', reason: 'too far' }] }];
  const items = [1, 2].map((i) => ({ node: `n0${i + 1}`, member: `p-000${i}`, peerId: null }));

  const { out } = await ask('prosumer decisions', {
    prosumer_getDecisions: { negotiations },
    prosumer_listNames: { items },
  });

  expect(out).toContain('n02 (p-0001)');
  expect(out).toMatch(/not +n03 \(p-0002\) +too far/);
});
