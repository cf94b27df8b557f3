/** `wattmesh proof` and `wattmesh prosumer statement` against a simulated chain. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { genesisToJson } from '../../../chain/protocol/genesis-file.ts';
import { createFixture, type Fixture } from '../../../daemon/api/testing/access.ts';
import { run, serve } from '../../testing/served-chain.ts';

let fixture: Fixture;
let close: () => void;
let url: string;
const folder = mkdtempSync(join(tmpdir(), 'wattmesh-proof-'));
const file = (name: string) => join(folder, name);

beforeAll(async () => {
  fixture = await createFixture(4);
  await fixture.run(120_000);
  ({ url, close } = await serve(fixture));
});

afterAll(() => {
  close();
  rmSync(folder, { recursive: true, force: true });
});

const ask = (...argv: string[]) => run(...argv, '--rpc', url);

describe('wattmesh proof', () => {
  it('writes a proof of each kind that verifies with no node', async () => {
    const { items } = await fixture.call('market_listTrades', { limit: 1 });
    const ids = (await fixture.call('chain_getBlock', { height: 2 })).transactions as string[];
    const height = String(fixture.core.chain.tip().height);
    const asked = [
      ['trade', items[0]!.id],
      ['transaction', ids[0]!],
      ['settlement', '--step', '1', '--member', 'p-0002'],
      ['balance', '--member', 'p-0002', '--height', height],
      ['balance', '--member', 'fund'],
      ['policy'],
      ['trade', items[0]!.id, '--headers', '2'],
      ['clearing'],
    ];
    for (const [i, argv] of asked.entries()) {
      const out = file(`proof-${i}.json`);
      const { code, err } = await ask('proof', ...argv, '--out', out);
      expect([argv, code]).toEqual([argv, 0]);
      // A block that is not final yet is exported with its reason.
      expect(err).toMatch(/^proven: .*\nfinal: |^claimed by p-.*NOT SHOWN TO BE FINAL.*is not final yet/ms);
      const verified = await run('proof', 'verify', out);
      expect([verified.code, verified.out.includes('\nvalid')]).toEqual([0, true]);
    }
    const { out } = await ask('proof', 'policy');
    expect(out).toBe(readFileSync(file('proof-5.json'), 'utf8'));
    const { out: json } = await run('proof', 'verify', file('proof-3.json'), '--json');
    expect(JSON.parse(json)).toMatchObject({ ok: true, facts: [{ subject: 'balance', index: 2 }] });
    expect((await run('proof', 'verify', file('proof-3.json'), '--currency', 'CHF')).out).toContain(' CHF');
  });

  it("proves finality, and reports when a block rests on one miner's signature", async () => {
    const out = file('finality.json');
    const verify = async (...argv: string[]) => {
      expect((await ask(...argv, out)).code).toBe(0);
      const command = argv[0] === 'audit' ? 'audit' : 'proof';
      return JSON.parse((await run(command, 'verify', out, '--json')).out);
    };
    const { chain } = fixture.core;
    const finalStep = chain.execution(chain.final()).state.market().nextToClear - 1;
    for (const argv of [
      ['proof', 'policy', '--out'],
      ['proof', 'settlement', '--step', '1', '--member', 'p-0002', '--out'],
      ['proof', 'clearing', String(finalStep), '--out'],
      ['audit', 'export', '--step', '1', '--out'],
      ['prosumer', 'statement', '--member', 'p-0002', '--to-step', '2', '--proofs'],
    ]) {
      expect([argv, await verify(...argv)]).toMatchObject([argv, { final: true, vouchedBy: [] }]);
    }
    expect((await run('proof', 'verify', out, '--require-final')).code).toBe(0);
    const tip = chain.tip();
    expect(await verify('proof', 'policy', '--height', String(tip.height), '--out')).toMatchObject({
      final: false,
      vouchedBy: [tip.author],
    });
    expect(await verify('proof', 'policy', '--no-finality', '--out')).toMatchObject({ final: false });
    expect(readFileSync(out, 'utf8')).not.toContain('finality');
    expect((await run('proof', 'verify', out)).out).toContain("valid only as one miner's word");
    expect((await run('proof', 'verify', out, '--require-final')).code).toBe(7);
    expect((await run('proof', 'verify', '--checkpoint', '12', out)).code).toBe(2);
  });

  it('exits with code 7 for a tampered file or one of another community', async () => {
    const sound = file('sound.json');
    expect((await ask('proof', 'policy', '--out', sound)).code).toBe(0);
    const text = readFileSync(sound, 'utf8');
    const changed = file('changed.json');
    const root = fixture.core.chain.rules.genesisRoot.toHex();
    const digit = text.lastIndexOf('"branch": "') + '"branch": "'.length + 100;
    const other = text[digit] === '0' ? '1' : '0';
    writeFileSync(changed, `${text.slice(0, digit)}${other}${text.slice(digit + 1)}`);
    const { code, err } = await run('proof', 'verify', changed);
    expect([code, err.includes('proofs[0] does not match the hash of block')]).toEqual([7, true]);
    expect(err).toContain('(PROOF_INVALID)');
    expect((await run('proof', 'verify', sound, '--genesis', root)).code).toBe(0);
    expect((await run('proof', 'verify', sound, '--genesis', 'f'.repeat(64))).code).toBe(7);
    writeFileSync(file('genesis.json'), genesisToJson(fixture.community.document));
    const trusted = await run('proof', 'verify', sound, '--genesis', file('genesis.json'));
    expect([trusted.code, trusted.out.trimEnd().endsWith('\nvalid')]).toEqual([0, true]);
    expect((await run('proof', 'verify', file('none.json'))).code).toBe(4);
    expect((await run('proof', 'verify', sound, '--genesis', 'x')).code).toBe(2);
    expect((await run('proof', 'verify', sound, '--genesis', './genesis.jsn')).code).toBe(4);
  });

  it('checks an audit file against the trusted genesis', async () => {
    await ask('audit', 'export', '--step', '1', '--out', file('audit.json'));
    const verify = (root) => run('audit', 'verify', file('audit.json'), '--genesis', root);

    expect((await verify(`0x${fixture.core.chain.rules.genesisRoot.toHex()}`)).code).toBe(0);
    expect(await verify('f'.repeat(64))).toMatchObject({
      code: 7,
      out: expect.stringMatching(/result.*INVALID.*another community/s),
    });
    expect((await run('audit', 'verify', file('audit.json'), '--checkpoint', '12')).code).toBe(2);
  });

  it('shows help with examples', async () => {
    const kinds = ['trade', 'transaction', 'settlement', 'balance', 'action', 'policy', 'clearing', 'verify'];
    for (const command of [...kinds.map((kind) => ['proof', kind]), ['prosumer', 'statement']]) {
      const { code, out } = await run(...command, '--help');
      expect([command, code, out.includes('Examples:')]).toEqual([command, 0, true]);
    }
  });

  it('refuses an unknown or unspecified subject', async () => {
    expect((await ask('proof', 'trade', 'a'.repeat(64))).code).toBe(4);
    expect((await ask('proof', 'action', '--kind', 'expel')).code).toBe(4);
    expect((await run('proof', 'action')).err).toContain('specify an action ID or --kind');
    expect((await run('proof')).err).toContain('expected a subcommand: trade, transaction');
    const gone = await ask('proof', 'balance', '--member', '1', '--height', '0');
    expect([gone.code, gone.err.includes('state is available for blocks')]).toEqual([2, true]);
  });
});

describe('wattmesh prosumer statement', () => {
  it("defaults to the node's own member, in every format", async () => {
    const { out: text, code } = await ask('prosumer', 'statement');
    expect([code, text.split('\n')[0]!.startsWith('Statement for p-0000 in simulation')]).toEqual([0, true]);
    expect(text).toMatch(/residual\s+0 nanoEUR/);
    const { out: json } = await ask('prosumer', 'statement', '--member', 'p-0001', '--format', 'json');
    const statement = await fixture.call('prosumer_getStatement', { id: '1' });
    expect(JSON.parse(json)).toEqual(statement);
    expect((await ask('prosumer', 'statement', '--member', '1', '--json')).out).toBe(json);
    const { out: csv } = await ask('prosumer', 'statement', '--member', '1', '--format', 'csv');
    expect(csv.trimEnd().split('\n')).toHaveLength(statement.lines.length + 1);
    const page = file('statement.html');
    const written = await ask('prosumer', 'statement', '--format', 'html', '--out', page);
    expect([written.code, written.out]).toEqual([0, '']);
    expect(readFileSync(page, 'utf8')).toContain('<h1>Statement for p-0000');
  });

  it('writes the proofs of its lines beside it', async () => {
    const proofs = file('proofs.json');
    const range = ['--member', 'p-0003', '--from-step', '1', '--to-step', '2'];
    const { code, err } = await ask('prosumer', 'statement', ...range, '--proofs', proofs);
    expect(code).toBe(0);
    const count = /(\d+) proofs written/.exec(err)![1]!;
    const { out, code: verified } = await run('proof', 'verify', proofs, '--json');
    expect(verified).toBe(0);
    expect((JSON.parse(out) as { facts: unknown[] }).facts).toHaveLength(Number(count));
    const early = file('early.json');
    const none = ['--from-step', '9000', '--proofs', early];
    expect((await ask('prosumer', 'statement', '--member', '3', ...none)).code).toBe(2);
    expect(existsSync(early)).toBe(false);
  });

  it('refuses unknown members and a reversed step range', async () => {
    expect((await ask('prosumer', 'statement', '--member', 'p-0099')).code).toBe(4);
    const backwards = ['--from-step', '3', '--to-step', '2'];
    expect((await ask('prosumer', 'statement', '--member', '1', ...backwards)).code).toBe(2);
    expect((await run('prosumer')).err).toContain(
      'expected a subcommand: statement, balance, transactions, decisions',
    );
  });
});
