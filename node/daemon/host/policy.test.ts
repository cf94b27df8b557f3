import { setImmediate } from 'node:timers/promises';
import { afterEach, expect, it, vi } from 'vitest';
import { createTestGenesis } from '../../chain/market/testing/helpers.ts';
import * as follower from '../api/regulator/policy-follower.ts';
import * as files from '../roles/policy/file.ts';
import { startPolicy } from './policy.ts';

afterEach(() => vi.restoreAllMocks());

it.each([
  ['a stop waits', new AbortController().signal, 'waiting'],
  ['a kill does not wait', AbortSignal.abort(), 'stopped'],
])("%s for a policy's unanswered submission", async (_, killed, outcome) => {
  vi.spyOn(files, 'loadPolicyFile').mockReturnValue({ close: () => 'stopped' });
  vi.spyOn(follower, 'followChain').mockReturnValue(() => new Promise(() => {}));

  const teardown = { add: vi.fn() };
  const config = { policyFile: 'docs/examples/policy-peak-levy.mjs', feeds: {} };
  const access = { core: { chain: { rules: { genesis: createTestGenesis() } } } };
  const onTip = startPolicy({ config, folder: { root: '.' }, options: { killed }, teardown }, access);
  onTip();

  const [, stop] = teardown.add.mock.lastCall;
  expect(await Promise.race([stop(), setImmediate('waiting')])).toBe(outcome);
});
