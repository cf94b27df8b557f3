import { connect, createServer } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { mineBlock } from '../../../chain/consensus/testing/helpers.ts';
import {
  accountSigner,
  createTestMember,
  decree,
  regulatorSigner,
} from '../../../chain/market/testing/helpers.ts';
import { Transaction } from '../../../chain/protocol/types.ts';
import { createRpcClient } from '../../rpc/client.ts';
import { findMethod, METHOD_NAMES } from '../../rpc/schema/methods.ts';
import { SIGNING_METHODS } from '../../rpc/signing-methods.ts';
import { startTestServer } from '../../rpc/testing/server.ts';
import { createHandlers } from '../index.ts';
import { startWritingNode } from '../testing/writing-node.ts';

const ORDER = { side: 'buy', energyWh: 300, limitMicroEurPerKwh: 200_000 };
const LIFT = { action: { kind: 'lift', member: 'p-0001' } };
const { key, meterKey, status, suspendedUntilStep, ...terms } = createTestMember(9);
const home = {
  ...terms,
  latitudeMicroDeg: 0,
  longitudeMicroDeg: 0,
  heating: 'natural_gas',
  creditLimitNanoEur: '0',
};

const countEntries = (node) => node.access.core.outbox.list().length;

/** Prepares a node for each method, and returns its parameters. */
const PARAMS = {
  market_submitOrder: () => ORDER,
  market_cancelOrder: async (node) => ({ id: (await node.call('market_submitOrder', ORDER)).id }),
  member_update: () => ({ pvWp: 4000 }),
  member_leave: () => ({}),
  member_recordMeter: () => ({ opening: { importWh: 0, exportWh: 0 } }),
  member_appeal: () => ({ action: 'aa'.repeat(32), evidence: 'ee'.repeat(32) }),
  member_register({ access }) {
    Object.assign(access, { signer: accountSigner(9), meterKey, network: {} });
    Object.assign(access.config, { member: null, household: { home } });
    return {};
  },
  member_report({ access }) {
    const { chain } = access.core;
    const tip = chain.tip();
    const parent = { parent: tip.parent, state: chain.execution(tip.parent).state };
    const twin = mineBlock(chain.rules, { ...parent, author: tip.author, timestampMs: tip.timestampMs + 1 });
    chain.addHeader(twin.block.signedHeader, tip.timestampMs);
    return { miner: `p-000${tip.author}` };
  },
  regulator_registerHome: () => ({ home }),
  regulator_propose: () => LIFT,
  regulator_cosign() {
    const body = decree(
      'suspend',
      { step: 5, sequence: 0 },
      { member: 1, untilStep: 0, evidence: new Uint8Array(32) },
    );
    return { transaction: Transaction.serialize({ body, signatures: [] }).toHex() };
  },
};

/** A client whose line can be told to break in place of the next answer. */
async function connectOverLine(node) {
  const { port, token } = await startTestServer({ handlers: createHandlers(node.access) });
  const line = { breaks: false };
  const proxy = createServer((front) => {
    const back = connect(port, '127.0.0.1').on('error', () => front.destroy());
    front
      .on('error', () => back.destroy())
      .on('close', () => back.destroy())
      .pipe(back);
    back.on('data', (bytes) => {
      if (line.breaks) front.destroy();
      else front.write(bytes);
      line.breaks = false;
    });
  });
  await new Promise((resolve) => proxy.listen(0, '127.0.0.1', resolve));

  const client = createRpcClient({ url: `http://127.0.0.1:${proxy.address().port}`, token });
  onTestFinished(() => {
    client.close();
    proxy.close();
  });
  return { client, line };
}

const signing = METHOD_NAMES.filter((name) => findMethod(name).signs);

it('clients know every signing method', () => {
  expect(SIGNING_METHODS).toEqual(new Set(signing));
});

describe.each(signing)('%s over a line that breaks after the node has read it', (method) => {
  async function sendAndBreak(requestId) {
    const node = await startWritingNode();
    await node.mine(2);
    const params = { ...(await PARAMS[method](node)), requestId };
    const before = countEntries(node);
    const { client, line } = await connectOverLine(node);

    await client.call('rpc_methods');
    line.breaks = true;
    await expect(client.callAny(method, params)).rejects.toMatchObject({
      code: 'NODE_UNREACHABLE',
      message: expect.stringContaining('may have arrived'),
    });
    return { node, client, params, before };
  }

  it('makes one transaction', async () => {
    const { node, before } = await sendAndBreak(undefined);
    expect(countEntries(node)).toBe(before + 1);
  });

  it('answers a retry with that transaction, also after a restart', async () => {
    const { node, client, params, before } = await sendAndBreak('first');
    const answer = await client.callAny(method, params);
    const restarted = await startWritingNode({}, node.records);

    expect(answer.repeated).toBe(true);
    expect(await restarted.call(method, params)).toEqual(answer);
    expect((await restarted.call('tx_getOutbox', { after: before })).items).toMatchObject([
      { id: answer.id },
    ]);
  });
});

describe('a request id', () => {
  const order = { ...ORDER, requestId: 'a' };

  it('joins concurrent calls, and refuses other parameters or another method', async () => {
    const node = await startWritingNode();
    const [first, second, other] = await Promise.all([
      node.call('market_submitOrder', order),
      node.call('market_submitOrder', { requestId: 'a', ...ORDER }),
      node.fail('market_submitOrder', { ...order, energyWh: 301 }),
    ]);

    expect(first).not.toHaveProperty('repeated');
    expect(second).toEqual({ ...first, repeated: true });
    expect(other.data.reason).toBe('REQUEST_ID_CONFLICT');
    expect((await node.fail('member_leave', { requestId: 'a' })).data.reason).toBe('REQUEST_ID_CONFLICT');
    expect(countEntries(node)).toBe(1);
  });

  it('stays free after a refusal', async () => {
    const node = await startWritingNode();
    await node.fail('market_submitOrder', { ...order, energyWh: 4_000_000 });
    expect((await node.call('market_submitOrder', order)).status).toBe('pending');
  });

  it('keeps the answer of a decree that awaits co-signers', async () => {
    const board = { regulators: 2, threshold: 2 };
    const node = await startWritingNode(board);
    await node.mine(9);
    const first = await node.call('regulator_propose', { ...LIFT, requestId: 'a' });

    const restarted = await startWritingNode(board, node.records);
    expect(await restarted.call('regulator_propose', { ...LIFT, requestId: 'a' })).toEqual({
      ...first,
      repeated: true,
    });
  });

  it('is kept for seven days', async () => {
    const { access } = await startWritingNode();
    const isKeptAt = async (acceptedMs) => {
      await access.saveRequest({ id: String(acceptedMs), digest: '', answer: '{}', acceptedMs });
      return access.core.outbox.findRequest('0') !== undefined;
    };

    expect([await isKeptAt(0), await isKeptAt(604_800_000), await isKeptAt(604_800_001)]).toEqual([
      true,
      true,
      false,
    ]);
  });
});

describe('a node that is cut off', () => {
  it('takes an order for the step that its own clock has opened', async () => {
    const node = await startWritingNode();
    node.now.wallMs += 23_999;
    expect((await node.call('market_submitOrder', ORDER)).step).toBe(0);

    node.now.wallMs += 1;
    expect((await node.call('market_submitOrder', ORDER)).step).toBe(2);
  });

  it('dates a co-signed change of miners so that the next block of a stalled chain can include it', async () => {
    const node = await startWritingNode({ regulators: 2, threshold: 2 });
    node.now.wallMs += 3_600_000;
    const { transaction } = await node.call('regulator_propose', {
      action: { kind: 'changeMiner', add: 'p-0003' },
    });

    node.access.regulator = regulatorSigner(1);
    const { id } = await node.call('regulator_cosign', { transaction });
    await node.mine(1);
    expect((await node.call('tx_get', { id })).status).toBe('included');
  });

  it('promises nothing for the past, but takes a cancel and a change of miners', async () => {
    const node = await startWritingNode();
    const { id } = await node.call('market_submitOrder', ORDER);
    node.now.wallMs += 3_600_000;

    for (const [method, params] of [
      ['market_submitOrder', ORDER],
      ['market_submitOrder', { ...ORDER, step: 300 }],
      ['member_update', { pvWp: 1 }],
      ['regulator_propose', LIFT],
    ]) {
      expect((await node.fail(method, params)).data).toMatchObject({
        reason: 'NODE_NOT_IN_SYNC',
        sync: { cause: 'no-peers' },
      });
    }

    expect((await node.call('market_cancelOrder', { id })).warnings[0]).toContain('too late');
    const repair = await node.call('regulator_propose', { action: { kind: 'changeMiner', add: 'p-0003' } });
    await node.mine(1);
    expect((await node.call('tx_get', { id: repair.id })).status).toBe('included');
  });
});
