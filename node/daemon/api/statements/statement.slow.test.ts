import { beforeAll, describe, expect, it } from 'vitest';
import { isSharingKind } from '../../../chain/accounting/statement-kinds.ts';
import { createGenesisBlock } from '../../../chain/consensus/genesis.ts';
import { createTestChain, mineBlock, signTransaction } from '../../../chain/consensus/testing/helpers.ts';
import { createChain } from '../../../chain/core/chain.ts';
import { emptyReceipts } from '../../../chain/market/context.ts';
import { ask, bid, sealed } from '../../../chain/market/testing/helpers.ts';
import { transactionIdHex } from '../../../chain/protocol/codec.ts';
import type { Transaction } from '../../../chain/protocol/types.ts';
import { createRng } from '../../../platform/util/rng.ts';
import type { NodeAccess } from '../../access/node-access.ts';
import { queriesOf } from '../queries.ts';
import { createFixture, type Fixture, VERSIONS } from '../testing/access.ts';
import { storeOf } from '../testing/stored-blocks.ts';
import { statementHandlers } from './statement.ts';

describe.each(VERSIONS)('on protocol %i', (version) => {
  let fixture: Fixture;
  beforeAll(async () => {
    fixture = await createFixture(2, { version });
    await fixture.run(150_000);
  });

  const sum = (amounts: readonly string[]): bigint =>
    amounts.reduce((total, text) => total + BigInt(text), 0n);
  const MEMBERS = ['p-0000', 'p-0001', 'p-0002', 'p-0003', 'p-0004'];

  describe('prosumer_getStatement', () => {
    it('explains every nanoEUR of every member, shares of network fees included', async () => {
      const kinds = new Set<string>();
      for (const id of MEMBERS) {
        const statement = await fixture.call('prosumer_getStatement', { id });
        const { balanceNanoEur } = await fixture.call('prosumer_get', { id });
        expect(statement.residualNanoEur).toBe('0');
        expect(statement.openingNanoEur).toBe('0');
        expect(statement.balanceNanoEur).toBe(balanceNanoEur);
        const amounts = statement.lines.map((line) => line.amountNanoEur);
        expect(sum([...amounts, statement.laterNanoEur])).toBe(BigInt(balanceNanoEur));
        expect(statement.totals.amountNanoEur).toBe(sum(amounts).toString());
        expect(sum(statement.totals.kinds.map((row) => row.amountNanoEur))).toBe(sum(amounts));
        for (const line of statement.lines) {
          kinds.add(line.kind);
          const parts = [line.valueNanoEur, line.feeNanoEur, line.bonusNanoEur, line.penaltyNanoEur];
          expect(sum(parts)).toBe(BigInt(line.amountNanoEur));
          expect(line.final).toBe(line.blockHeight <= fixture.core.chain.final().height);
        }
      }
      for (const kind of ['auction-purchase', 'auction-sale', 'aggregator-purchase', 'network-fee-share']) {
        expect(kinds).toContain(kind);
      }
    });

    it.each([11, 12, 13])('adds up over any range of steps of a random chain (seed %i)', async (seed) => {
      const chain = await createFixture(seed, { version });
      await chain.run(110_000);
      const rng = createRng(BigInt(seed));
      for (const id of MEMBERS) {
        const whole = await chain.call('prosumer_getStatement', { id });
        expect([id, whole.residualNanoEur]).toEqual([id, '0']);
        const fromStep = rng.below(whole.toStep + 1);
        const toStep = fromStep + rng.below(whole.toStep + 2 - fromStep);
        const part = await chain.call('prosumer_getStatement', { id, fromStep, toStep });
        expect(part.residualNanoEur).toBe('0');
        const closing = BigInt(part.openingNanoEur) + sum(part.lines.map((line) => line.amountNanoEur));
        expect(BigInt(part.closingNanoEur)).toBe(closing);
        expect(closing + BigInt(part.laterNanoEur)).toBe(BigInt(part.balanceNanoEur));
        expect(part.lines.every(({ step }) => step >= fromStep && step <= toStep)).toBe(true);
        const next = await chain.call('prosumer_getStatement', { id, fromStep: toStep + 1 });
        expect(next.openingNanoEur).toBe(part.closingNanoEur);
      }
    });

    it('has one line per trade and one reading per settled step, with their blocks', async () => {
      const statement = await fixture.call('prosumer_getStatement', { id: '3' });
      const { items } = await fixture.call('market_listTrades', {
        member: 'p-0003',
        limit: 500,
        order: 'asc',
      });
      const energy = statement.lines.filter(({ energyWh, kind }) => energyWh > 0 && !isSharingKind(kind));
      expect(new Set(energy.map((line) => line.receiptId))).toEqual(new Set(items.map((trade) => trade.id)));
      expect(energy).toHaveLength(items.length);
      for (const line of energy) {
        const trade = items.find(({ id }) => id === line.receiptId)!;
        expect(line).toMatchObject({
          step: trade.step,
          blockHash: trade.blockHash,
          energyWh: trade.energyWh,
        });
        expect([trade.seller, trade.buyer].sort()).toEqual(['p-0003', line.counterparty].sort());
      }
      const { nextToSettle } = fixture.core.chain.execution(fixture.core.chain.tip()).state.market();
      expect(statement.readings.map(({ step }) => step)).toEqual(
        Array.from({ length: nextToSettle }, (_, step) => step),
      );
      const corrections = statement.lines.filter(({ kind }) => kind === 'correction');
      const corrected = statement.readings.filter(({ correctedWh }) => correctedWh > 0);
      expect(corrections.map(({ step, energyWh }) => [step, energyWh])).toEqual(
        corrected.map(({ step, correctedWh }) => [step, correctedWh]),
      );
    });

    it("labels another member's simulated home from the chain alone", async () => {
      const { simulated, readings } = await fixture.call('prosumer_getStatement', { id: '3' });
      expect(simulated).toBe(true);
      for (const reading of readings) expect(reading.simulated).toBe(!reading.substituted);
    });

    it('refuses an unknown member and a reversed step range', async () => {
      for (const id of ['fund', 'p-0005']) {
        expect((await fixture.fail('prosumer_getStatement', { id })).data.reason).toBe('PROSUMER_NOT_FOUND');
      }
      const backwards = await fixture.fail('prosumer_getStatement', { id: '0', fromStep: 3, toStep: 2 });
      expect(backwards.data.reason).toBe('RPC_INVALID_PARAMS');
      const beyond = await fixture.call('prosumer_getStatement', { id: '0', fromStep: 9000 });
      expect(beyond).toMatchObject({ lines: [], fromStep: 9000, toStep: 9000, residualNanoEur: '0' });
      expect(beyond.openingNanoEur).toBe(beyond.balanceNanoEur);
    });
  });

  describe('a statement of bounded length', () => {
    it('has as many lines as are allowed, and not one more', async () => {
      const { lines } = await fixture.call('prosumer_getStatement', { id: '3' });
      const ofAtMost = (maxLines: number) =>
        statementHandlers(queriesOf(fixture.access), maxLines).prosumer_getStatement(
          { id: '3', fromStep: 0 },
          { access: 'read' },
        );
      expect((await ofAtMost(lines.length)).lines).toHaveLength(lines.length);
      await expect(ofAtMost(lines.length - 1)).rejects.toMatchObject({ code: 'STATEMENT_TOO_LARGE' });
    });
  });

  describe('a statement in a community of sealed orders', () => {
    /** Both members seal two orders for step 0; each reveals its first. Returns access to the finished chain. */
    async function sealedChain(): Promise<{ access: NodeAccess; hidden: Transaction[] }> {
      const params = { sealedOrders: true, revealWindowMs: 12_000, depositNanoEur: 50_000_000n };
      const { rules, genesisNode, genesisState } = createTestChain({ members: 12, zones: 2, params });
      const orders = [0, 1].flatMap((sequence) => [
        bid({ step: 0, account: 2, sequence, energyWh: 500, limit: 200_000 }),
        ask({ step: 0, account: 3, sequence, energyWh: 400, limit: 50_000 }),
      ]);
      const pairs = orders.map((order) => sealed(rules.genesisRoot, order));
      const sign = (body: Transaction['body']) => signTransaction(rules, body);
      const commits = pairs.map(({ commit }) => sign(commit));
      const reveals = pairs.slice(0, 2).map(({ reveal }) => sign(reveal));
      const execution = {
        ...mineBlock(rules, { parent: genesisNode, state: genesisState }).execution,
        state: genesisState,
        receipts: emptyReceipts(),
      };
      const genesis = createGenesisBlock(rules.genesis, genesisState);
      const chain = createChain(rules, { genesis, headers: [], execution, finalHeight: 0 });
      const blocks = new Map<string, ReturnType<typeof mineBlock>>();
      let [parent, state] = [genesisNode, genesisState];
      for (let height = 1; height <= 30; height++) {
        const author = height % 10;
        const candidates = [...(height === 2 ? commits : []), ...(height > 8 ? reveals : [])];
        const mined = mineBlock(rules, { parent, state, author }, candidates);
        const added = chain.addHeader(mined.block.signedHeader, Number.MAX_SAFE_INTEGER);
        if (added.outcome !== 'added') throw new Error(added.outcome);
        expect(chain.addBody(added.node, mined.block)).toBeNull();
        chain.advance(() => true);
        blocks.set(mined.node.idHex, mined);
        parent = mined.node;
        state = mined.execution.state;
      }
      const store = storeOf(blocks.values());
      const config = { member: null, lab: null };
      const access = { core: { chain, clockMs: () => 0 }, store, config } as unknown as NodeAccess;
      return { access, hidden: commits.slice(2) };
    }

    it('shows the deposit of each unrevealed order, and adds up', async () => {
      const { access, hidden } = await sealedChain();
      const { chain } = access.core;
      const { prosumer_getStatement } = statementHandlers(queriesOf(access));
      const kinds: string[][] = [];
      for (const id of ['2', '3', '4']) {
        const statement = await prosumer_getStatement({ id, fromStep: 0 }, { access: 'read' });
        expect(statement.residualNanoEur).toBe('0');
        kinds.push(statement.lines.map((line) => `${line.kind} ${line.penaltyNanoEur}`));
        const lost = statement.lines.filter(({ kind }) => kind === 'deposit');
        const own = hidden.filter(({ body }) => body.account === Number(id)).map(transactionIdHex);
        expect(lost.map(({ receiptId }) => receiptId)).toEqual(own);
      }
      expect(chain.execution(chain.tip()).state.market().nextToClear).toBeGreaterThan(0);
      expect(kinds).toEqual([
        // Without readings the agreed energy is sold to or bought from the aggregator.
        ['auction-purchase 0', 'deposit -50000000', 'aggregator-sale 0'],
        ['auction-sale 0', 'deposit -50000000', 'aggregator-purchase 0'],
        [],
      ]);
    });

    it('adds up on light nodes that share the receipts, but hold only their own orders', async () => {
      const { access } = await sealedChain();
      const { chain } = access.core;
      const receipts = async (id: Uint8Array) => chain.execution(chain.node(id.toHex())!).receipts;

      for (const account of [4, 2, 3]) {
        const block = (idHex: string) => ({
          transactions: chain.block(idHex)!.transactions.filter(({ body }) => body.account === account),
        });
        const core = { ...access.core, chain: { ...chain, block } };
        const light = { ...access, core, store: { ...access.store, isLight: true, receipts } };
        const { prosumer_getStatement } = statementHandlers(queriesOf(light as unknown as NodeAccess));

        // The opening balance comes from the totals, and includes the deposit lost in step 0.
        const asked = { id: String(account), fromStep: 1 };
        expect((await prosumer_getStatement(asked, { access: 'read' })).residualNanoEur).toBe('0');
      }
    });
  });
});
