/** From a node's answers to the text of the pages, rendered without a browser. */
import { createElement } from 'react';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Frame } from './app/frame.tsx';
import { Await } from './app/parts.tsx';
import { useHome } from './home/client.ts';
import { HomePage } from './home/home-page.tsx';
import { Totals } from './pages/billing/billing-page.tsx';
import { OrderBook } from './pages/market/order-book.tsx';
import { OrderResult } from './pages/market/order-result.tsx';
import { Registration } from './pages/member/registration.tsx';
import { BlockTree } from './pages/network/block-tree.tsx';
import { Health } from './pages/network/health.tsx';
import { AuditLog } from './pages/regulator/audit-log.tsx';
import { dismissAction, listStoppedNodes, runAction } from './rpc/actions.ts';
import { noteAnswer, noteFailure } from './rpc/outage.ts';
import { render as renderText } from './testing/render.ts';

vi.mock('./home/client.ts', () => ({ useHome: vi.fn() }));
vi.mock('./rpc/live.ts', () => ({ useLive: () => ({ state: 'open', heardAtMs: null, blocks: [] }) }));
vi.stubGlobal('localStorage', { getItem: () => null });
vi.stubGlobal('location', { origin: 'http://node.invalid' });
vi.stubGlobal('navigator', { languages: ['en'] });

const render = (element, { lab_getNodes: testnet, ...answers } = {}) =>
  renderText(element, {
    ...answers,
    lab_getNodes: testnet && { findings: [], builds: [], branches: [], ...testnet },
  });

const renderFrame = (page, answers) => render(createElement(Frame, { page }), answers);

const IN_SYNC = { state: 'in-sync' };

it("lists the members that need attention under their nodes' names, in place of the warning", () => {
  const warning = {
    code: 'MEMBERS_UNMETERED',
    message: 'one member sends no readings',
    remedy: 'ask the household',
    members: [{ id: 'p-0001', problem: 'no readings since 00:15' }],
  };
  const text = renderFrame('live', {
    node_health: { sync: IN_SYNC, warnings: [warning] },
    prosumer_listNames: { items: [{ member: 'p-0001', node: 'n02' }] },
  });

  expect(text).toMatch(
    /1 member needs attention\s+n02 \(p-0001\): no readings since 00:15\s+MEMBERS_UNMETERED: Ask the household\./,
  );
  expect(text).not.toContain(warning.message);
});

it("says that finality has stopped, in the banner and in the node's health", () => {
  const finalityStall = { isCertain: true, message: 'finality has stopped', remedy: 'start n01' };
  const answers = {
    lab_getNodes: { nodes: [], faults: ['n01 is down'], activeFaults: [], verbs: [], finalityStall },
    node_health: { sync: IN_SYNC, ready: true, checks: [] },
  };

  expect(renderFrame('live', answers)).toContain('n01 is down. Finality has stopped; start n01.');
  expect(render(createElement(Health), answers)).toMatch(
    /not all components are healthy.*\nFinality failing finality has stopped/s,
  );
});

it('expects no more final blocks once the node warns of the stall', () => {
  const finalityStall = {
    isCertain: true,
    miners: 0,
    quorum: 0,
    message: 'finality has stopped',
    remedy: 'start n01',
  };
  const draw = (code) =>
    renderFrame('live', {
      lab_getNodes: { nodes: [], faults: ['n01 is down'], activeFaults: [], verbs: [], finalityStall },
      node_health: { sync: IN_SYNC, warnings: [{ code, message: 'something is wrong', remedy: 'wait' }] },
    });

  expect(draw('PRICE_STALE')).toContain('start n01. Blocks from before the fault can still become final.');
  expect(draw('FINALITY_STALLED')).toContain('Finality has stopped; start n01.');
  expect(draw('FINALITY_STALLED')).not.toContain('can still become final');
});

it('draws the strip of blocks on the pages that do not draw the chain', () => {
  expect(renderFrame('live')).toContain('Latest blocks');
  for (const page of ['ledger', 'network']) expect(renderFrame(page)).not.toContain('Latest blocks');
});

function renderHome(tasks) {
  const home = { currency: 'EUR', timeZone: 'UTC', figures: 'applicant', tasks };
  vi.mocked(useHome).mockReturnValue([{ status: 'ready', home }]);
  return render(createElement(HomePage));
}

it.each([
  ['meter-count', 'its energy count is stuck'],
  ['meter-export', 'your meter reader does not count it'],
  ['meter-inputs', 'only one is counted'],
  ['meter-rare', 'sends its energy count too rarely'],
  ['readings-refused', 'Your meter readings cannot be used'],
  ['key', 'Your community has a new key for your home'],
])('shows the task %s in "My home"', (task, words) => {
  expect(renderHome([task])).toContain(words);
});

it('does not tell a member whose key was replaced that it has yet to join', () => {
  expect(renderHome([])).toContain('not a member yet');
  expect(renderHome(['key'])).not.toContain('not a member yet');

  const status = { status: 'unknown', registration: null, keyWarning: {} };
  expect(render(createElement(Registration), { member_status: status }).trim()).toBe(
    'This household is a member, but the node lacks its key. The warning above says what to do.',
  );
});

it('shows the node, the step and its hour, and the buttons only of a testnet that can be advanced', () => {
  const calendar = { startMs: Date.UTC(2025, 7, 15, 8), stepMs: 3_600_000 };
  const answer = (testnet, step = 3) => ({
    node_info: { name: 'n07', pacedClock: { testnet } },
    chain_getInfo: { step, calendar, height: 40, hash: 'ab', timestampMs: 0, safeMode: null },
  });

  // The default time zone is two hours ahead of UTC in August.
  const paced = renderFrame('live', answer({ dir: '/net', manualClock: true }));
  expect(paced).toMatch(/n07 Block 40.*Step 3Fri 15 Aug, 13:00\s+\+1 block\+10 blocks\+1 step/s);
  expect(paced).not.toContain('/net');
  expect(renderFrame('live', answer(undefined))).not.toContain('+1 block');
  expect(renderFrame('live', answer(undefined, -1))).toContain('Step 0 beginsFri 15 Aug, 10:00');
});

it('does not say "live" while an action holds the node that serves the page', async () => {
  onTestFinished(dismissAction);
  const readHeader = () => renderFrame('live', { node_info: { name: 'n07' } });
  const answer = { ok: true, command: '', output: '', durationMs: 1 };

  const other = runAction('pause', 'Pause', async () => answer);
  expect(readHeader()).toMatch(/n07\s+live/);
  await other;

  const own = runAction('pause', 'Pause', async () => answer, { nodes: ['n07'], undo: 'resume n07' });
  expect(readHeader()).toMatch(/n07\s+disconnected/);
  await own;
  expect(readHeader()).toMatch(/n07\s+live/);
});

it('gives each kind of fault a button that ends it, unless the node refuses actions', () => {
  const down = Array.from({ length: 8 }, (_, i) => `n${i}`);
  const activeFaults = [
    { kind: 'down', nodes: down },
    { kind: 'paused', nodes: ['n9'] },
    { kind: 'slow', nodes: ['n9'] },
    { kind: 'skew', nodes: ['n0', 'n9'] },
  ];
  const draw = (verbs) =>
    renderFrame('live', { lab_getNodes: { nodes: [], faults: ['down'], activeFaults, verbs } });

  expect(draw(['start', 'resume', 'heal', 'skew'])).toContain('Reset the clockResume n9Start 8 nodesHeal');
  expect(draw([])).not.toMatch(/Heal|Start|Resume|Reset/);
});

it('leads from what a light node lacks to a running full node, and claims nothing about its blocks', () => {
  const nodes = [
    { name: 'n1', state: 'down', roles: ['miner'] },
    { name: 'n2', state: 'up', roles: ['light'] },
    { name: 'n3', state: 'up', roles: ['miner'] },
  ].map((node) => ({ ...node, pid: 1, url: `http://${node.name}.invalid` }));
  const panel = createElement(Await, { query: { error: { code: 'LIGHT_DISABLED' } } });

  expect(render(panel, { lab_getNodes: { self: 'n4', nodes } })).toContain('Open this page on n3');
  expect(render(panel)).toContain('The dashboard of a full node shows it.');
  expect(renderFrame('live', {})).not.toContain('No blocks yet');
});

it('counts the nodes of one branch by their own heights', () => {
  const nodes = [174, 172, 174].map((height, i) => ({ name: `n${i}`, height }));
  const blocks = [{ height: 174, hash: 'ab', author: null }];
  const branches = [{ fork: null, dropped: false, nodes: ['n0', 'n1', 'n2'], blocks }];

  expect(render(createElement(BlockTree, { network: { nodes, branches, finalHeight: 0 } }))).toContain(
    '2 nodes at height 174, 1 at 172',
  );
});

it('names twelve other nodes while its own does not answer', () => {
  const names = Array.from({ length: 14 }, (_, i) => `n${i}`);
  const nodes = names.map((name) => ({
    name,
    state: 'up',
    roles: [],
    pid: 1,
    url: `http://${name}.invalid`,
  }));
  const answers = {
    lab_getNodes: {
      self: 'n0',
      nodes,
      faults: [],
      activeFaults: [],
      verbs: [],
      groups: [names],
      branches: [],
    },
  };
  noteAnswer();
  noteFailure(Date.now());
  onTestFinished(noteAnswer);

  const text = renderFrame('live', answers);
  expect(text).toContain('n0 has not answered since');
  expect(text).toContain(`each has a dashboard: ${names.slice(1, 13).join(' ')}\n`);
});

it('names the remedy of a stall beside buttons that cannot end it', () => {
  const draw = (outlastsFaults) => {
    const finalityStall = {
      isCertain: true,
      miners: 0,
      quorum: 0,
      message: 'finality has stopped',
      remedy: 'mine again',
      outlastsFaults,
    };
    const activeFaults = [{ kind: 'slow', nodes: ['n1'] }];
    return renderFrame('live', {
      lab_getNodes: { nodes: [], faults: [], activeFaults, verbs: ['heal'], finalityStall },
    });
  };

  expect(draw(true)).toMatch(/Heal\s+Finality has stopped; mine again\./);
  expect(draw(undefined)).toMatch(
    /Heal\s+Finality has stopped\. Blocks from before the fault can still become final\./,
  );
});

it.each([
  ['RPC_UNAUTHORISED', []],
  ['NODE_UNREACHABLE', ['n1', 'n2']],
])('after a Kill that fails with %s, counts as stopped: %j', async (code, stopped) => {
  onTestFinished(dismissAction);
  const stop = { nodes: ['n1', 'n2'], undo: '' };
  await runAction('kill', 'Kill', () => Promise.reject({ code }), stop);
  expect(listStoppedNodes()).toEqual(stopped);

  await runAction('kill', 'Kill', async () => ({ ok: false }), stop);
  expect(listStoppedNodes()).toEqual([]);
});

it('names no time zone before the node has', () => {
  expect(renderFrame('live')).not.toContain('Steps and readings are in');
  expect(renderFrame('live', { node_info: {} })).toContain('Steps and readings are in');
});

it('counts every open amount in one of the totals on Billing', () => {
  // a owes 0.60 and pays 5.00; b owes 2.00 and pays 0.50; c is owed 1.00 and gets 1.25; d owes nothing and pays 0.10.
  const closing = { a: -60, b: -200, c: 100, d: 0 };
  const paidSinceCents = { a: 500, b: 50, c: -125, d: 10 };
  const bills = Object.entries(closing).map(([member, closingCents]) => ({ member, closingCents }));

  expect(render(createElement(Totals, { billed: { bills, currency: 'EUR' }, paidSinceCents }))).toBe(
    'Due from members2.60 EUR1.75 EUR still open, including 0.25 EUR overpaid' +
      'Owed to members1.00 EUR4.50 EUR still open, including 4.50 EUR overpaid',
  );
});

it('says in the audit log which suspension ended otherwise, and in which step a payment was booked', () => {
  const entry = (kind, fromStep, untilStep, more = {}) => ({
    kind,
    member: 'p-0001',
    fromStep,
    untilStep,
    blockHash: 'ab',
    ...more,
  });
  const items = [
    entry('payment', 0, 0, { posting: { amountNanoEur: '1000000000', bookedStep: 31 } }),
    entry('lift', 30, 0),
    entry('suspend', 13, 17),
    entry('lift', 10, 0, { member: 'p-0002' }),
    entry('suspend', 8, 28),
  ];
  const text = render(createElement(AuditLog), { regulator_listActions: { items } });

  expect(text).toMatch(/Payment p-0001 31 /i);
  expect(text).toMatch(/13 through step 16 .*8 through step 27, but replaced in step 13 /s);
});

it.each([
  [{ state: 'open' }, /^Submitted for step 3.*: buy 500 Wh .*\. It is in the order book\. ab$/],
  [{ state: 'clearing' }, /^Your order for step 3.* It waits for the auction\. ab$/],
  [{ state: 'unfilled', filledWh: 0 }, /^Your order for step 3.* It was not filled\. ab$/],
  [
    { state: 'partly-filled', filledWh: 200, priceMicroEurPerKwh: 120_000 },
    /^Your order for step 3.* It was partly filled\. It traded 200 Wh at 12\.00 ct\/kWh\. ab$/,
  ],
])('names what became of an order: %j', (listed, sentence) => {
  const target = { calendarMs: 0, tariff: { buyMicroEurPerKwh: 300_000, sellMicroEurPerKwh: 50_000 } };
  const order = { terms: { side: 'buy', energyWh: 500, limitMicroEurPerKwh: 150_000 }, target };
  const result = createElement(OrderResult, { order, answer: { id: 'ab', step: 3 } });

  expect(render(result, { market_listOrders: { items: [{ id: 'ab', ...listed }] } }).trim()).toMatch(
    sentence,
  );
});

it('cuts no level off an order book', () => {
  const orders = Array.from({ length: 30 }, (_, i) => ({ side: 'buy', energyWh: 1, limitMicroEurPerKwh: i }));
  expect(render(createElement(OrderBook, { step: 1 }), { market_getOrders: { orders } })).toContain(
    'Show all 30',
  );
});

it("does not pass on a remedy that names the node's methods", () => {
  const error = {
    code: 'TRADE_NOT_FOUND',
    message: 'trade ab not found',
    remedy: 'market_listTrades lists the ids',
  };
  expect(render(createElement(Await, { query: { error } }))).toContain('choose a trade on the Market page');
});
