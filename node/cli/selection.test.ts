import { beforeEach, expect, it } from 'vitest';
import { markRunning, runWithNodes } from './testing/fake-node.ts';
import { enterSandbox, writeFiles } from './testing/sandbox.ts';

beforeEach(enterSandbox);

it.each([
  [['miner'], ''],
  [['miner', 'regulator'], ' --data-dir home'],
])(
  'addresses the regulator from the folder of a founder with the roles %j by "%s"',
  async (roles, option) => {
    // Every founder has a regulator key, whether the chain lists it or not.
    writeFiles({
      'home/genesis.json': { chain: 'founded' },
      'home/keys.json': { account: 'aa', regulator: 'bb' },
      'home/founding-request.json': {},
      'home/node.json': { roles },
    });
    markRunning('home');

    const registration = `3f2a${'0'.repeat(60)}`;
    const { out } = await runWithNodes('member register --data-dir home', {
      member_register: { registration },
    });
    expect(out).toContain(`wattmesh regulator admit ${registration}${option}\n`);
  },
);
