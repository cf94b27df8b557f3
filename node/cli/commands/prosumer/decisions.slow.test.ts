import { resolve } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { openedFolder, rememberTestnet } from '../../../../testnet/launcher/locate.ts';
import { ask, markRunning, readExample, runWithNodes } from '../../testing/fake-node.ts';
import { enterSandbox, writeFiles } from '../../testing/sandbox.ts';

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

it('prints the prices in reasons with their unit, and leaves them as they are in JSON', async () => {
  const { out } = await ask('prosumer decisions');
  expect(out).toContain('deficit of 620 Wh; limit drawn at random between 0.1100 and 0.1150 CHF/kWh');
  expect(out).toContain('400 Wh available, fee 0.0000, expected gain 0.0041 CHF/kWh');

  expect((await ask('prosumer decisions --json')).out).toContain('between 110000 and 115000"');
});

it('asks the node of "testnet open" for any home, and names the steps that its record lacks', async () => {
  const manifest = { seed: '1', nodes: [0, 1].map((member) => ({ name: `n0${member + 1}`, member })) };
  const opened = openedFolder('ended');
  writeFiles({ 'ended/manifest.json': manifest, [`${opened}/manifest.json`]: manifest });
  rememberTestnet(resolve('ended'));
  markRunning(`${opened}/nodes/n01`, 'http://copy.invalid');

  const missingSteps = [
    { fromStep: 2, untilStep: 3 },
    { fromStep: 5, untilStep: 8 },
  ];
  const answer = ({ home }) => ({
    ...readExample('prosumer_getDecisions'),
    missingSteps: home === 'n02' ? missingSteps : [],
  });
  const { out } = await runWithNodes('prosumer decisions --node n02', { prosumer_getDecisions: answer });

  expect(out).toContain('The record lacks decisions of step 2, steps 5 to 7');
});
