import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { genesisToJson } from '../../../chain/protocol/genesis-file.ts';
import { factText, provenLines } from '../../../cli/commands/proof/verify.ts';
import { genesisRootFrom, readText, writeText } from '../../../cli/document-files.ts';
import { createFixture, type Fixture, VERSIONS } from '../../../daemon/api/testing/access.ts';
import { proofTextOf } from '../../../daemon/rpc/proof-text.ts';
import type { ParamsInput } from '../../../daemon/rpc/schema/methods.ts';
import { findMethod } from '../../../daemon/rpc/schema/methods.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { requireProof } from '../../proofs/verify.ts';
import { statementHtml } from './html.ts';
import { statementProofs } from './proofs.ts';
import type { Statement } from './rows.ts';
import { statementCsv, statementLines } from './text.ts';

describe.each(VERSIONS)('on protocol %i', (version) => {
  let fixture: Fixture;
  const folder = mkdtempSync(join(tmpdir(), 'wattmesh-statement-'));
  beforeAll(async () => {
    fixture = await createFixture(2, { version });
    await fixture.run(150_000);
  });
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  const client = { call: (...args: Parameters<Fixture['call']>) => fixture.call(...args) };
  const asClient = client as unknown as Parameters<typeof statementProofs>[0];
  const prove = async (asked: ParamsInput<'chain_getProof'>) =>
    requireProof(proofTextOf([await fixture.call('chain_getProof', asked)]));

  function codeOf(act: () => unknown): string {
    try {
      act();
    } catch (error) {
      if (error instanceof WattmeshError) return error.code;
      throw error;
    }
    return 'none';
  }

  /** The method's example, plus one line for a purchase under a tariff. */
  function sample(change: Partial<Statement> = {}): Statement {
    const { result } = findMethod('prosumer_getStatement')!.example() as unknown as { result: Statement };
    const [line] = result.lines;
    const purchase: Statement['lines'][number] = {
      ...line!,
      kind: 'aggregator-purchase',
      counterparty: 'aggregator',
      valueNanoEur: '-242002000',
      feeNanoEur: '0',
      penaltyNanoEur: '-24201000',
      amountNanoEur: '-266203000',
      tariff: {
        energyNanoEur: '-150001000',
        networkNanoEur: '-40000000',
        leviesNanoEur: '-30000000',
        vatNanoEur: '-22000100',
        roundingNanoEur: '-900',
        surchargeNanoEur: '-24201000',
      },
      substituted: true,
    };
    return { ...result, lines: [line!, purchase], ...change };
  }

  /** Rows of RFC 4180. */
  function parseCsv(text: string): string[][] {
    const rows: string[][] = [[]];
    let field = '';
    let isQuoted = false;
    for (let i = 0; i < text.length; i++) {
      const character = text[i]!;
      if (isQuoted && character === '"' && text[i + 1] === '"') field += text[++i];
      else if (character === '"') isQuoted = !isQuoted;
      else if (!isQuoted && (character === ',' || character === '\n')) {
        rows.at(-1)!.push(field);
        field = '';
        if (character === '\n') rows.push([]);
      } else field += character;
    }
    rows.pop();
    return rows;
  }

  describe('proofs exported by a node', () => {
    it('verify offline, for every subject', async () => {
      const { items } = await fixture.call('market_listTrades', { limit: 1 });
      const trade = await prove({ tradeId: items[0]!.id });
      expect(trade.facts[0]!.root.toHex()).toBe(items[0]!.id);
      expect(factText(trade.facts[0]!, 'EUR')).toContain(items[0]!.seller);
      const height = fixture.core.chain.tip().height - 1;
      const { state } = fixture.core.chain.execution(fixture.core.chain.mainChainAt(height)!);
      const balance = await prove({ balance: { account: 'p-0002', height } });
      expect(balance.facts[0]).toMatchObject({
        subject: 'balance',
        index: 2,
        height,
        value: state.account(2),
      });
      const fund = await prove({ balance: { account: 'fund' } });
      expect(fund.facts[0]).toMatchObject({
        subject: 'system-balance',
        height: fixture.core.chain.final().height,
      });
      const policy = await prove({ policy: {} });
      expect(policy.facts[0]).toMatchObject({ subject: 'policy', value: { objective: 1 } });
      const line = await prove({ settlement: { step: 2, member: '4' } });
      expect(line.facts[0]).toMatchObject({ subject: 'settlement', value: { step: 2, member: 4 } });
      expect(provenLines(line, 'EUR').join('\n')).toContain('settlement of step 2: p-0004');
    });

    it('include the chain up to a tip when headers are requested', async () => {
      const { items } = await fixture.call('market_listTrades', { limit: 1, order: 'asc' });
      const tip = fixture.core.chain.tip();
      const missing = tip.height - items[0]!.blockHeight;
      const few = await prove({ tradeId: items[0]!.id, headers: 3 });
      expect(few.headers).toHaveLength(4);
      const all = await prove({ tradeId: items[0]!.id, headers: Math.min(500, missing + 9) });
      expect(all.tip!.toHex()).toBe(tip.idHex);
      expect(all.headers).toHaveLength(missing + 1);
    });

    it('are refused for an unknown subject or a pruned state', async () => {
      const reason = async (params: unknown) => (await fixture.fail('chain_getProof', params)).data.reason;
      const { chain } = fixture.core;
      expect(await reason({ settlement: { step: 9999, member: '0' } })).toBe('SETTLEMENT_NOT_FOUND');
      expect(await reason({ settlement: { step: 0, member: 'fund' } })).toBe('SETTLEMENT_NOT_FOUND');
      expect(await reason({ action: { kind: 'expel' } })).toBe('ACTION_NOT_FOUND');
      expect(await reason({ action: {} })).toBe('RPC_INVALID_PARAMS');
      expect(await reason({ balance: { account: 'p-0009' } })).toBe('PROSUMER_NOT_FOUND');
      for (const height of [0, chain.final().height - 1, chain.tip().height + 1]) {
        expect(await reason({ policy: { height } })).toBe('RPC_INVALID_PARAMS');
      }
      for (const height of [chain.final().height, chain.tip().height]) await prove({ policy: { height } });
      expect(await reason({})).toBe('RPC_INVALID_PARAMS');
      expect(await reason({ policy: {}, tradeId: 'a'.repeat(64) })).toBe('RPC_INVALID_PARAMS');
    });

    it('are refused under a different trusted genesis, and accepted with the genesis file', async () => {
      const text = proofTextOf([await fixture.call('chain_getProof', { policy: {} })]);
      const file = join(folder, 'genesis.json');
      writeFileSync(file, genesisToJson(fixture.community.document));
      const root = genesisRootFrom(file);
      expect(requireProof(text, root).ok).toBe(true);
      expect(requireProof(text, genesisRootFrom(`0x${root.toHex()}`)).ok).toBe(true);
      expect(codeOf(() => requireProof(text, new Uint8Array(32)))).toBe('PROOF_INVALID');
      expect(() => requireProof(text.replace('"policy"', '"trade"'))).toThrow(
        /proofs\[0\]\.gindex .*check: subject/,
      );
      expect(codeOf(() => genesisRootFrom('nothing'))).toBe('USAGE');
      expect(codeOf(() => readText(join(folder, 'none')))).toBe('FILE_NOT_FOUND');
      expect(codeOf(() => readText(folder))).toBe('FILE_UNREADABLE');
      expect(codeOf(() => writeText(join(folder, 'no', 'folder'), ''))).toBe('FILE_UNWRITABLE');
      writeText(join(folder, 'proof.json'), text);
      expect(readText(join(folder, 'proof.json'))).toBe(text);
    });

    it('from inconsistent responses are refused before a file is written', async () => {
      const row = await fixture.call('chain_getProof', { policy: {} });
      const other = { ...row, header: { ...row.header, hash: 'f'.repeat(64) } };
      expect(codeOf(() => proofTextOf([row, other]))).toBe('PROOF_INVALID');
    });
  });

  describe('a statement', () => {
    it('has a proof of every line in one file', async () => {
      const statement = await fixture.call('prosumer_getStatement', { id: '3', fromStep: 1, toStep: 2 });
      const { text, count } = await statementProofs(asClient, statement);
      const { facts, headers } = requireProof(text);
      expect(facts).toHaveLength(count);
      const trades = facts.filter(({ subject }) => subject === 'trade').map(({ root }) => root.toHex());
      const proven = facts.map(({ root }) => root.toHex());
      expect(proven).toEqual(expect.arrayContaining(statement.lines.map(({ receiptId }) => receiptId)));
      expect(statement.lines.map(({ receiptId }) => receiptId)).toEqual(expect.arrayContaining(trades));
      expect(trades.length).toBeGreaterThan(2);
      expect(count - trades.length).toBe(2);
      expect(headers.length).toBeLessThan(facts.length);
      const nothing = { ...statement, lines: [], readings: [] };
      await expect(statementProofs(asClient, nothing)).rejects.toMatchObject({ code: 'USAGE' });
    });

    it('as CSV parses back to its lines', async () => {
      const statement = await fixture.call('prosumer_getStatement', { id: '1' });
      for (const { lines } of [statement, sample()]) {
        const [names, ...rows] = parseCsv(statementCsv({ ...statement, lines }));
        expect(rows).toHaveLength(lines.length);
        const at = (row: string[], name: string) => row[names!.indexOf(name)];
        for (const [i, line] of lines.entries()) {
          const row = rows[i]!;
          expect(row).toHaveLength(names!.length);
          expect(Number(at(row, 'step'))).toBe(line.step);
          expect(Date.parse(at(row, 'beginUtc')!)).toBe(line.calendarMs);
          for (const name of [
            'kind',
            'counterparty',
            'amountNanoEur',
            'feeNanoEur',
            'receiptId',
            'blockHash',
          ] as const) {
            expect(at(row, name)).toBe(line[name]);
          }
          expect(at(row, 'tariffVatNanoEur')).toBe(line.tariff?.vatNanoEur ?? '');
          expect(at(row, 'final')).toBe(String(line.final));
        }
      }
      const odd = sample({ lines: [{ ...sample().lines[0]!, counterparty: 'a,"b"\nc' }] });
      expect(parseCsv(statementCsv(odd))[1]![3]).toBe('a,"b"\nc');
    });

    it('as text shows its lines, its parts and that it reconciles', () => {
      const text = statementLines(sample()).join('\n');
      expect(text).toContain('Statement for p-0003 in demo, steps 3 to 3');
      expect(text).toMatch(/3\s+2025-08-15 12:00\s+bought in the auction\s+p-0007\s+0\.750\s+0\.1425/);
      expect(text).toContain('energy -0.1500, network charge -0.0400, levies -0.0300, VAT -0.0220');
      expect(text).toMatch(/residual\s+0 nanoEUR/);
      expect(text).toContain('without a reading, not final yet');
      expect(statementLines(sample({ lines: [], readings: [] })).join('\n')).toContain(
        'no entries in these steps',
      );
    });

    it('sums the shares of the network fees of a block in print only', () => {
      const [line] = sample().lines;
      const share = (amount: string, blockHash = line!.blockHash) => ({
        ...line!,
        kind: 'network-fee-share' as const,
        counterparty: 'network-operator',
        energyWh: 0,
        valueNanoEur: amount,
        feeNanoEur: '0',
        amountNanoEur: amount,
        blockHash,
      });
      const lines = [share('1000000'), share('4000000', 'e'.repeat(64)), share('2000000')];
      const text = statementLines(sample({ lines })).join('\n');
      expect(text).toMatch(/share of network fees \(2 trades\).* 0\.0030 /);
      expect(text).toMatch(/share of network fees .* 0\.0040 /);
      expect(parseCsv(statementCsv(sample({ lines })))).toHaveLength(4);
    });

    it('as a page escapes names, loads nothing, runs nothing, and links lines to blocks', () => {
      const name = '<script>alert("1")</script> & \'co\'';
      const page = statementHtml(sample({ community: name }));
      expect(page).not.toContain('<script');
      expect(page).toContain('&lt;script&gt;alert(&quot;1&quot;)&lt;/script&gt; &amp; &#39;co&#39;');
      expect(page).not.toMatch(/\b(?:src|srcset|onclick|onload)=|https?:|@import|url\(/);
      const targets = [...page.matchAll(/href="#([^"]+)"/g)].map((match) => match[1]!);
      expect(targets.length).toBeGreaterThan(2);
      for (const target of targets) expect(page).toContain(`id="${target}"`);
      expect(page).toContain('VAT -0.0220');
      const opened = [...page.matchAll(/<(table|tr|td|th|dl|body|html)\b/g)].length;
      expect([...page.matchAll(/<\/(table|tr|td|th|dl|body|html)>/g)]).toHaveLength(opened);
      const written = join(folder, 'page.html');
      writeText(written, page);
      expect(readFileSync(written, 'utf8')).toBe(page);
    });
  });
});
