import { beforeEach, expect, it } from 'vitest';
import { startWritingNode } from '../../../daemon/api/testing/writing-node.ts';
import { openDecisionFile } from '../../../daemon/roles/member/decision-file.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { ask } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

it("prints a stopped testnet's decisions from the home's record, and names the steps that it lacks", async () => {
  const node = await startWritingNode();
  await node.mine(40);
  Object.assign(node.access, { dataDir: process.cwd(), config: { ...node.access.config, review: true } });

  const talk = {
    atMs: 12,
    step: 0,
    kind: 'propose',
    partner: 'p-0002',
    energyWh: 40,
    priceMicroEurPerKwh: 7,
  };
  const record = { isWhole: true, plan: null, negotiations: [], hasOwnTariff: false };
  const file = openDecisionFile(dataFolder(process.cwd()).decisions, { onLost: expect.unreachable });
  file.append({ ...record, step: 0, negotiations: [{ ...talk, reason: 'the nearest seller', others: [] }] });
  file.append({ ...record, step: 2 });

  const { out } = await ask('prosumer decisions', {
    prosumer_getDecisions: await node.call('prosumer_getDecisions', { untilStep: 3 }),
  });
  expect(out).toContain('the nearest seller');
  expect(out).toMatch(/The record lacks decisions of step 1\b(?!,)/);
});
