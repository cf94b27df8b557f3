/** A pruning light node gives its member the same statements as one that keeps everything. */

import { describe, expect, it, vi } from 'vitest';
import { createGenesisState } from '../../../chain/consensus/genesis.ts';
import { accountSigner, decree } from '../../../chain/market/testing/helpers.ts';
import { POSTING_KINDS } from '../../../chain/protocol/membership.ts';
import { readActivity } from '../../../outputs/billing/activity.ts';
import { familyRange, keptStepKey, tipKey } from '../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../platform/storage/testing/memory-store.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { deletionsOf } from '../../store/chain/pruning.ts';
import { serving, syncTo } from '../../store/chain/testing/long-chain.ts';
import { readLightChain } from '../../store/light/open-light-chain.ts';
import { verifyHeaders } from '../../store/light/verify.ts';
import { openView } from '../history/view.ts';
import { queriesOf } from '../queries.ts';
import { callersOf } from '../testing/access.ts';
import { storeOldTotals } from '../testing/old-totals.ts';
import { plannedChain } from '../testing/planned-chain.ts';
import { createTotalsUpdater } from '../updater.ts';
import { billingHandlers } from './billing.ts';
import { statementHandlers } from './statement.ts';

const STEPS = 48;
const MEMBER = 1;
const id = 'p-0001';

function payment(step: number, sequence: number) {
  const kind = POSTING_KINDS.indexOf('payment');
  const period = { fromStep: 1, untilStep: 2, importWh: 0, exportWh: 0 };
  const entry = { kind, account: MEMBER, amountNanoEur: 50_000_000n, reference: BigInt(step), ...period };
  return decree('post', { step, sequence }, { entries: [entry] });
}

describe.each([5, 7])('on protocol %i', (version) => {
  const decrees = version === 5 ? [] : [payment(12, 0), payment(45, 1)];
  const steps = Array.from({ length: STEPS }, (_, step) => ({
    flowsWh: [-700, step % 3 === 0 ? -404 : 1045 + step, 300],
    bodies: step === 0 ? decrees : [],
    silent: step % 7 === 5 ? [MEMBER] : [],
  }));
  const full = plannedChain(steps, { version }).access;
  const { chain } = full.core;

  async function start(keepBlocks: number | null, raw = createMemoryStore(new Map()), onOpen = () => {}) {
    const block = { signedHeader: chain.genesis.signed, transactions: [] };
    const signer = accountSigner(MEMBER);
    const opened = await readLightChain(raw, {
      rules: chain.rules,
      beginning: { block, state: createGenesisState(chain.rules.genesis) },
      accountKey: signer.publicKey,
      randomSeed: 1n,
    });
    opened.store.index.enable();

    const config = { ...full.config, roles: ['light'], member: MEMBER, chain: { keepBlocks } };
    const access = { ...full, ...opened, signer, config } as NodeAccess;
    const warn = vi.fn();
    const updater = createTotalsUpdater(access, { info() {}, warn });
    await onOpen(updater);

    const ask = serving(full);
    const hasState = () => 'market' in opened.core.chain.execution(opened.core.chain.tip()).state;
    const isSynced = () => opened.core.chain.tip().idHex === chain.tip().idHex && hasState();
    await syncTo(opened, Number.POSITIVE_INFINITY, async (...args) => (isSynced() ? null : ask(...args)));

    await updater.update();
    return { ...opened, ...callersOf(access), access, raw, warn };
  }

  async function readStatements(node, ranges: number[][]) {
    const { billing_getActivity } = billingHandlers(queriesOf(node.access), { blocks: 9, readings: 5 });
    const inSmallPages = { call: (_, params) => billing_getActivity(params, { access: 'read' }) };

    const results = [await node.call('prosumer_getStatement', { id })];
    for (const [fromStep, untilStep] of ranges) {
      results.push(await node.call('prosumer_getStatement', { id, fromStep, toStep: untilStep - 1 }));
      for (const client of [node, inSmallPages]) {
        const [account] = (await readActivity(client, { member: id, fromStep, untilStep, detail: 'lines' }))
          .accounts;
        account.lines.sort((a, b) => a.step - b.step);
        account.totals.kinds.sort((a, b) => a.kind.localeCompare(b.kind));
        results.push(account);
      }
    }
    return results;
  }

  it('deletes old blocks, and keeps every statement through restarts and a second pruning', async () => {
    const whole = await start(null);
    const first = await start(128);
    const second = await start(64, first.raw);
    const baseHeight = second.core.chain.baseHeight();
    expect([first.warn.mock.calls, second.warn.mock.calls]).toEqual([[], []]);
    expect(first.core.chain.baseHeight()).toBeGreaterThan(0);
    expect(baseHeight).toBeGreaterThan(first.core.chain.baseHeight());

    const count = async (node, family) => (await deletionsOf(node.raw, familyRange(family))).length;
    expect(await count(second, 'receipts')).toBe(chain.tip().height - baseHeight);
    expect(await count(second, 'index')).toBeLessThan((await count(whole, 'index')) / 2);

    const { data } = await second.fail('market_listTrades', { step: 3 });
    expect(data.reason).toBe('HISTORY_NOT_KEPT');

    const edge = await count(second, 'statement');
    const ranges = [
      [0, 4],
      [3, edge],
      [edge - 1, edge + 1],
      [edge, edge + 2],
      [2, STEPS - 2],
    ];
    const expected = await readStatements(whole, ranges);
    expect(expected[0]).toMatchObject({ fromStep: 0, residualNanoEur: '0', readings: { length: STEPS } });

    const restarted = await start(null, first.raw);
    for (const node of [second, restarted]) expect(await readStatements(node, ranges)).toEqual(expected);
    expect(restarted.core.chain.baseHeight()).toBe(baseHeight);
    expect(await verifyHeaders(restarted, { to: chain.tip().height, account: MEMBER })).toMatchObject({
      ok: true,
    });
  });

  it('keeps the totals that release 0.4.0 stored, which it could not sum again', async () => {
    const pruned = await start(128);
    const expected = await readStatements(pruned, [[2, STEPS - 2]]);
    const overview = await pruned.call('community_getOverview', { member: id });
    const keys = await storeOldTotals(pruned.raw);
    expect(keys.length).toBeGreaterThan(1);

    const upgraded = await start(null, pruned.raw);
    expect(await readStatements(upgraded, [[2, STEPS - 2]])).toEqual(expected);
    expect(await upgraded.call('community_getOverview', { member: id })).toEqual(overview);

    // A kill can lose the newest record. Summing then continues from an old one, and so does pruning.
    await pruned.raw.write([{ type: 'del', key: keys.at(-1) }], { sync: true });
    const killed = await start(64, pruned.raw);
    expect([upgraded.warn.mock.calls, killed.warn.mock.calls]).toEqual([[], []]);
    expect(await readStatements(killed, [[2, STEPS - 2]])).toEqual(expected);

    // Only totals that began at genesis know every policy.
    expect((await (await openView(queriesOf(killed.access))).totals()).origin).toBe(0);
  });

  it('refuses a statement whose blocks are pruned while it is read', async () => {
    const { access, raw, call } = await start(128);
    const expected = await call('prosumer_getStatement', { id });

    const { get } = raw;
    vi.spyOn(raw, 'get').mockImplementationOnce(async (key) => {
      access.config.chain.keepBlocks = 64;
      await createTotalsUpdater(access, { info() {}, warn() {} }).update();
      return get(key);
    });
    const interrupted = statementHandlers(queriesOf(access)).prosumer_getStatement(
      { id },
      { access: 'read' },
    );
    await expect(interrupted).rejects.toMatchObject({ code: 'HISTORY_NOT_KEPT' });
    expect(await call('prosumer_getStatement', { id })).toEqual(expected);
  });

  it('waits for a state after a restart, without a warning, and then prunes', async () => {
    const { raw } = await start(null);
    const { warn } = await start(64, raw, (updater) => updater.update());

    expect(warn).not.toHaveBeenCalled();
    expect((await deletionsOf(raw, familyRange('receipts'))).length).toBeLessThan(chain.tip().height);
  });

  it('deletes nothing if the statement cannot be stored', async () => {
    const raw = createMemoryStore(new Map());
    const isStatement = ({ key }) => key[0] === keptStepKey('statement', 0, 0)[0];
    const write = (ops, options) =>
      ops.some(isStatement) ? Promise.reject(new Error('EIO')) : raw.write(ops, options);

    const node = await start(64, { ...raw, write });
    expect(node.warn).toHaveBeenCalledWith(expect.anything(), 'cannot prune old blocks');
    expect(await deletionsOf(raw, familyRange('receipts'))).toHaveLength(chain.tip().height);
  });

  it('refuses a statement with a lost step, and syncs again after losing its commit record', async () => {
    const { raw, call, fail } = await start(64);
    const expected = await call('prosumer_getStatement', { id });

    await raw.write(
      [keptStepKey('statement', MEMBER, 4), tipKey()].map((key) => ({ type: 'del', key })),
      { sync: true },
    );
    expect((await fail('prosumer_getStatement', { id })).data.reason).toBe('HISTORY_NOT_KEPT');
    expect(await (await start(64, raw)).call('prosumer_getStatement', { id })).toEqual(expected);
  });
});
