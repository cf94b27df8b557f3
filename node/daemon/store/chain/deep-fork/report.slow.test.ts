import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { signTransaction } from '../../../../chain/consensus/testing/helpers.ts';
import { decree, reading } from '../../../../chain/market/testing/helpers.ts';
import { violation } from '../../../../chain/market/violation.ts';
import { encode, transactionIdHex } from '../../../../chain/protocol/codec.ts';
import { Block } from '../../../../chain/protocol/types.ts';
import { blockKey } from '../../../../platform/storage/layout.ts';
import { createMemoryStore } from '../../../../platform/storage/testing/memory-store.ts';
import { DAY_MS } from '../../../../platform/util/time.ts';
import { SILENT } from '../../../host/testing/node.ts';
import { abandonedReport } from '../../../warnings/abandoned.ts';
import { inTurn, makeLongChain, openFull, rules, syncTo } from '../testing/long-chain.ts';
import { deepForkOperations, readAbandoned } from './records.ts';
import { openReporter } from './reporter.ts';

const dir = mkdtempSync(join(tmpdir(), 'wattmesh-abandoned-'));
afterAll(() => rmSync(dir, { recursive: true }));

it("lists the abandoned branch's lost transactions after catching up, and warns the regulator", async () => {
  const left = makeLongChain(90, (height) => (height <= 10 ? inTurn(height) : 0));
  const main = makeLongChain(100, (height) => (height <= 10 ? inTurn(height) : 1));
  const raw = createMemoryStore();
  const node = await openFull(raw);
  node.store.index.enable();
  await syncTo(node, 90, left.peerAt(90));
  await syncTo(node, 95, main.peerAt(95));

  const sign = (body) => signTransaction(rules, body);
  const onBoth = main.blocks.get(main.nodes[1].idHex).transactions[0];
  const suspension = sign(
    decree('suspend', { step: 0, sequence: 1 }, { member: 3, untilStep: 4, evidence: new Uint8Array(32) }),
  );
  const [first, second, afterGap, pending] = [
    reading(0, 2, 1000, 50),
    reading(1, 2, 1400, 75),
    reading(3, 2, 2000, 75),
    reading(4, 2, 2100, 75),
  ].map(sign);
  const held = { 11: [first, onBoth], 26: [second], 27: [suspension], 90: [afterGap] };
  const ops = Object.entries(held).map(([height, transactions]) => {
    const { id, signed } = left.nodes[height];
    return {
      type: 'put',
      key: blockKey(Number(height), id),
      value: encode(Block, { signedHeader: signed, transactions }),
    };
  });
  const atMs = main.nodes[100].timestampMs;
  const abandoned = {
    forkHeight: 10,
    tipHeight: 90,
    tipId: left.nodes[90].id,
    firstId: left.nodes[11].id,
    atMs,
    pending: [pending],
  };
  await raw.write([...ops, ...deepForkOperations({ abandoned })], { sync: true });

  const dropped = [];
  const reporter = await openReporter(
    {
      chain: node.core.chain,
      store: node.store,
      dir,
      submit: async ({ body }) => ({
        violation: body.step === 4 ? null : violation('TX_WINDOW_CLOSED', 'too late'),
      }),
      onDropped: (transaction) => void dropped.push(transactionIdHex(transaction)),
    },
    SILENT,
  );
  await reporter.onTip();
  expect(readdirSync(dir)).toEqual([]);
  await syncTo(node, 100, main.peerAt(100));
  await reporter.onTip();

  const rows = (name) =>
    readFileSync(join(dir, readdirSync(dir)[0], name), 'utf8')
      .trim()
      .split('\n')
      .slice(1)
      .map((row) => row.split(','));
  expect(
    rows('transactions.csv').map(([height, , kind, account, , outcome]) => [height, kind, account, outcome]),
  ).toEqual([
    ['11', 'reading', 'p-0002', 'dropped'],
    ['26', 'reading', 'p-0002', 'dropped'],
    ['27', 'suspend', 'regulator', 'dropped'],
    ['90', 'reading', 'p-0002', 'dropped'],
    ['', 'reading', 'p-0002', 'resubmitted'],
  ]);
  expect(dropped).toEqual([first, second, suspension, afterGap].map(transactionIdHex));
  const { calendarStartMs, stepNominalMs } = rules.genesis.params;
  const start = (step) => new Date(calendarStartMs + step * stepNominalMs).toISOString();
  expect(rows('readings.csv')).toEqual([
    ['p-0002', start(1), start(2), '400', '25'],
    ['p-0002', start(4), start(5), '100', '0'],
  ]);
  expect(await readAbandoned(raw)).toEqual([]);

  const codes = (days, isRegulator) =>
    Object.values(abandonedReport(dir, atMs + days * DAY_MS, isRegulator))
      .flat()
      .map(({ code }) => code);
  expect([codes(13, false), codes(15, false), codes(15, true)]).toEqual([
    ['BRANCH_ABANDONED'],
    [],
    ['REGULATOR_TX_DROPPED'],
  ]);
});
