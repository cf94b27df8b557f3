import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { deliveryStartMs } from '../../../chain/market/windows.ts';
import { TRADE_KINDS } from '../../../chain/protocol/receipts.ts';
import { run, serve } from '../../../cli/testing/served-chain.ts';
import { openDroppedFile } from '../../store/chain/dropped-file.ts';
import { createHistory } from '../../store/chain/history.ts';
import { createFixture, type Fixture, VERSIONS } from '../testing/access.ts';

describe.each([VERSIONS[0], VERSIONS.at(-1)])('timelines on protocol %i', (version) => {
  let fixture: Fixture;
  let server: Awaited<ReturnType<typeof serve>>;
  const cli = (...words: string[]) => run(...words, '--rpc', server.url);
  const follow = (id: string) => fixture.call('tx_getTimeline', { id });

  beforeAll(async () => {
    fixture = await createFixture(2, { version });
    await fixture.run(150_000);
    server = await serve(fixture);
  });
  afterAll(() => server.close());

  it("share each step's auction trades among its orders, and find each contract's line", async () => {
    const trades = [...fixture.executed.values()]
      .filter(({ node }) => fixture.core.chain.mainChainAt(node.height) === node)
      .flatMap(({ receipts }) => receipts.trades);
    const tradedWh = (step: number, kind: string) =>
      trades.reduce(
        (sum, trade) => sum + (trade.step === step && TRADE_KINDS[trade.kind] === kind ? trade.energyWh : 0),
        0,
      );
    const { step: last } = await fixture.call('market_getOrders', {});

    let allWh = 0;
    for (let step = 0; step <= last; step++) {
      const { orders, contracts } = await fixture.call('market_getOrders', { step });
      const filled = { buy: 0, sell: 0, contract: 0 };
      for (const item of [...orders, ...contracts]) {
        const { lines, unfilled, combined } = (await follow(item.transaction)).trade.clearing;
        const filledWh = lines.reduce((sum, line) => sum + line.energyWh, 0);
        expect(combined).toBe(false);
        expect(filledWh + (unfilled?.energyWh ?? 0)).toBe(item.energyWh);
        expect(unfilled?.reason).not.toBeNull();
        filled[item.side ?? 'contract'] += filledWh;
      }
      const auctionWh = tradedWh(step, 'AUCTION');
      expect(filled).toEqual({ buy: auctionWh, sell: auctionWh, contract: tradedWh(step, 'P2P') });
      allWh += auctionWh;
    }
    expect(allWh).toBeGreaterThan(0);
  });

  it('follow two orders of one member from the mempool to the bill, and tell them apart', async () => {
    const { id: high, step } = await fixture.call('market_submitOrder', {
      side: 'buy',
      energyWh: 20,
      limitMicroEurPerKwh: 900_000,
    });
    const placed = await cli('market', 'order', 'buy', '--kwh', '0.03', '--max', '0', '--step', String(step));
    const { genesis } = fixture.access.core.chain.rules;
    const isLate = fixture.access.nowMs() >= deliveryStartMs(genesis, step);
    expect(placed.err).toMatch(isLate ? /^warning: step \d+ is about to close.*\n$/ : /^$/);
    const [, low] = /Follow it: wattmesh chain tx (\w{64}) --rpc /.exec(placed.out);

    const pending = await follow(high);
    expect(pending).toMatchObject({
      status: 'pending',
      block: null,
      trade: null,
      receivedMs: expect.any(Number),
    });
    expect((await cli('chain', 'mempool', '--member', 'node-01')).out).toMatch(
      new RegExp(`${high} .* p-0000 +${step} +buy 0.020 kWh at up to 0.9000 EUR/kWh`),
    );

    await fixture.run(120_000);
    const { trade, status, receivedMs } = await follow(high);
    const statement = await fixture.call('prosumer_getStatement', {
      id: 'p-0000',
      fromStep: step,
      toStep: step,
    });
    expect({ status, receivedMs }).toEqual({ status: 'final', receivedMs: pending.receivedMs });
    expect(trade.clearing.unfilled).toBeNull();
    expect(statement.lines).toEqual(expect.arrayContaining(trade.clearing.lines));
    expect(trade.settlement.reading).toEqual(statement.readings[0]);

    expect((await cli('chain', 'tx', high)).out).toMatch(
      /\[x\] received.*\[x\] mined.*\[x\] final.*\[x\] filled.* kWh from p-000\d at .*\[x\] delivered.*\[x\] billed.*bought in the auction/s,
    );
    expect((await cli('chain', 'tx', low)).out).toMatch(
      /\[!\] not filled.*the limit of .* was below .*nothing billed for this order/s,
    );
  });

  it('explain a transaction that expired, was orphaned or is unknown', async () => {
    const id = 'ab'.repeat(32);
    const violation = { code: 'TX_EXPIRED', message: 'its window closed before a block included it' };
    const transactionStatus = () => ({ status: 'dropped', violation });
    expect(await fixture.as({ transactionStatus }).call('tx_getTimeline', { id })).toMatchObject({
      status: 'expired',
      dropped: violation,
      transaction: null,
    });

    const blocks = [{ height: 14, hash: 'cd'.repeat(32), author: 2, transactions: [id] }];
    const reorgs = () => [{ atMs: 5, depth: 30, fork: { height: 12 }, blocks }];
    expect(await fixture.as({ transactionStatus, reorgs }).call('tx_getTimeline', { id })).toMatchObject({
      status: 'dropped',
      orphaned: { depth: 30, forkHeight: 12 },
      orphanedBlock: { height: 14, hash: 'cd'.repeat(32), author: 'p-0002' },
    });

    expect((await fixture.fail('tx_getTimeline', { id })).data.reason).toBe('TX_NOT_FOUND');
  });

  it.each([
    [{ message: 'any words', readmissionCode: 'TX_WINDOW_CLOSED' }, true],
    [{ message: 'any words', readmissionCode: 'TX_DUPLICATE' }, undefined],
    // As release 0.6.0 stored it.
    [
      {
        message: 'its block was orphaned and it cannot re-enter the mempool: the window of step 3 has closed',
      },
      true,
    ],
  ])('know an orphaned transaction after a restart from %j', async (stored, windowClosed) => {
    const folder = mkdtempSync(join(tmpdir(), 'wattmesh-timeline-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const id = 'ab'.repeat(32);
    const open = () => openDroppedFile(join(folder, 'dropped.jsonl'), { warn: expect.unreachable });
    open().add(id, { code: 'TX_EXPIRED', ...stored });

    const transactionStatus = () => createHistory(open()).status(fixture.core, id);
    const { status, dropped } = await fixture.as({ transactionStatus }).call('tx_getTimeline', { id });
    expect([status, dropped.windowClosed]).toEqual(['dropped', windowClosed]);
  });

  it("come from another testnet node, and say whether its block is on the asked node's chain", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'wattmesh-timeline-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const name of ['node-01', 'stopped']) mkdirSync(join(folder, 'nodes', name), { recursive: true });
    const running = { url: server.url, p2p: [], pid: 1, startedMs: 0, peerId: '' };
    writeFileSync(join(folder, 'nodes', 'node-01', 'running.json'), JSON.stringify(running));

    const other = await createFixture(3, { version });
    const asked = other.as({
      config: { ...other.access.config, name: 'node-02', lab: folder },
      dataDir: folder,
    });
    const [{ transaction: id }] = (await fixture.call('market_getOrders', { step: 1 })).orders;
    expect(await asked.call('tx_getTimeline', { id })).toMatchObject({
      status: 'final',
      node: 'node-01',
      askedNode: 'node-02',
      otherBranch: true,
    });
    expect((await asked.fail('tx_getTimeline', { id, local: true })).data.reason).toBe('TX_NOT_FOUND');
    expect((await asked.fail('tx_getTimeline', { id: 'ab'.repeat(32) })).data.hint).toMatch(
      /answer: stopped$/,
    );
  });

  it('warn of a limit in cents, even if the order is then refused', async () => {
    const { code, err } = await cli('market', 'order', 'buy', '--kwh', '1000', '--max', '25');
    expect(code).not.toBe(0);
    expect(err).toMatch(
      /^warning: The limit is in EUR\/kWh, and 25 is far above the tariff.*Did you mean 0\.25\?/,
    );
  });

  it('name blocks "latest" and "final"', async () => {
    const { height, finalHeight } = await fixture.call('chain_getInfo');
    const json = async (...words: string[]) => JSON.parse((await cli(...words, '--json')).out);
    expect(finalHeight).toBeLessThan(height);

    for (const [tag, expected] of [
      ['latest', height],
      ['final', finalHeight],
    ]) {
      expect((await fixture.call('chain_getBlock', [tag])).height).toBe(expected);
      expect((await fixture.call('chain_getBlocks', { from: tag, limit: 1 })).items[0].height).toBe(expected);
      expect((await fixture.call('chain_getHeaders', { from: tag, limit: 1 })).items[0].height).toBe(
        expected,
      );
      expect((await fixture.call('chain_getProof', { policy: { height: tag } })).blockHeight).toBe(expected);
      expect((await json('chain', 'block', tag)).height).toBe(expected);
    }
    expect((await json('chain', 'block')).height).toBe(height);
    expect((await json('chain', 'verify', '--from', '1', '--to', 'final')).to).toBe(finalHeight);
    expect((await cli('chain', 'verify', '--from', 'latest', '--to', 'final')).err).toContain(
      'must not exceed',
    );
    expect(await cli('chain', 'verify', '--to', 'newest')).toMatchObject({
      code: 2,
      err: expect.stringContaining('invalid --to "newest"'),
    });
  });
});
