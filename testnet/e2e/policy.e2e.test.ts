/** A regulator changes the policy of a running community, and all nodes agree on its first step. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Result } from '../../node/daemon/rpc/schema/methods.ts';
import { build, type Daemon, startDaemon, wattmesh } from '../testing/daemon.ts';
import { editGenesis, withWideWindows } from '../testing/edit-genesis.ts';
import { removeNetworkFolder } from '../testing/network-folder.ts';
import { ask } from '../testing/testnet.ts';
import { untilChain } from '../testing/until-chain.ts';

const LIMIT_MS = 600_000;

const root = mkdtempSync(join(tmpdir(), 'wattmesh-policy-'));
const [COMMUNITY, HOME] = [join(root, 'community'), join(root, 'home')];
let community: Daemon;
let home: Daemon;

beforeAll(async () => {
  await build();
  expect(await wattmesh('init', '--data-dir', COMMUNITY)).toMatchObject({ code: 0 });
  editGenesis(COMMUNITY, withWideWindows);
  community = await startDaemon(COMMUNITY);
  await ask('init', '--data-dir', HOME, '--join', community.address, '--dev');
  home = await startDaemon(HOME);
}, LIMIT_MS);
afterAll(async () => {
  await home?.stop();
  await community?.stop();
  removeNetworkFolder(root);
});

const policy = () => community.call('regulator_getPolicy');

it(
  'changes at its step, not before',
  async () => {
    expect(await policy()).toMatchObject({ objective: 'maximise-p2p' });
    const change = ['regulator', 'set-policy', '--data-dir', COMMUNITY, '--objective', 'none'];
    expect(await wattmesh(...change, '--from-step', '0')).toMatchObject({
      code: 5,
      err: expect.stringContaining('omit --from-step'),
    });
    const { fromStep } = await ask<Result<'regulator_propose'>>(...change);
    const seen: { objective: string; nextStep: number }[] = [];
    await untilChain(community, 'the policy is in force', async () => {
      const { objective, nextStep } = await policy();
      seen.push({ objective, nextStep });
      return objective === 'none';
    });
    for (const { objective, nextStep } of seen) {
      expect(objective).toBe(nextStep > fromStep! ? 'none' : 'maximise-p2p');
    }
    const { items } = await community.call('regulator_listActions', { kind: 'policy-in-force' });
    expect(items).toMatchObject([{ fromStep }]);
    await untilChain(community, 'the household knows it too', async () => {
      const { objective, pending } = await home.call('regulator_getPolicy');
      return objective === 'none' && pending.length === 0;
    });
  },
  LIMIT_MS,
);
