/** Plants faults in the answers of a simulated community: five full nodes, of which one mines, and six steps. */
import { beforeAll, describe, expect, it } from 'vitest';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { prepareEvidence } from '../judge.ts';
import { parseAccount, visitBlocks } from './blocks.ts';
import { checkAmounts } from './index.ts';
import { startReplay } from './replay.ts';
import { startStatementAudit } from './statements.ts';
import { simulateTestnet } from './testing/simulated.ts';

const CHECKS = ['terms', 'replay', 'statements', 'oracles', 'auction', 'negotiation'];

let sound: Awaited<ReturnType<typeof simulateTestnet>>;
beforeAll(async () => {
  sound = await simulateTestnet({ seed: '7', steps: 6, members: 5, miners: 1 });
});

const answers = new Map();
async function ask(node, method, params) {
  const key = JSON.stringify([method, params]);
  if (!answers.has(key)) answers.set(key, sound.calls.get(node)(method, params));
  return structuredClone(await answers.get(key));
}

/** A plant changes the evidence, or the answers to a method. */
async function judge(...plants) {
  const evidence = structuredClone(sound.evidence);
  for (const plant of plants) plant.evidence?.(evidence);

  const callAt = (node) => async (method, params) => {
    const answer = await ask(node, method, params);
    for (const plant of plants) plant[method]?.(answer, node);
    return answer;
  };
  const addresses = evidence.manifest.nodes.map(({ name }) => ({ name, url: name }));
  const checks = await checkAmounts(prepareEvidence(evidence), { addresses, callAt, priceFile: undefined });
  return Object.fromEntries(CHECKS.map((name, i) => [name, checks[i]]));
}

const listNot = (status, checks) => CHECKS.filter((name) => checks[name].status !== status);

const disturb = (index, disturbance) => ({
  evidence: ({ nodes, manifest }) =>
    nodes[index].activity.disturbances.push({ fromMs: manifest.timeMs, untilMs: null, ...disturbance }),
});
const slowMiner = disturb(0, { cause: 'links', sizeMs: 25 });

/** After the last block. */
const stop = (name) => ({
  evidence(evidence) {
    const record = evidence.nodes.find(({ node }) => node.name === name);
    const fromMs = evidence.data.blocks.at(-1).timestampMs;
    record.activity.disturbances.push({ cause: 'down', fromMs, untilMs: null });

    evidence.stopped.push(name);
    evidence.absent.push(record);
    evidence.nodes = evidence.nodes.filter((each) => each !== record);
    evidence.verification.nodes = evidence.verification.nodes.filter((each) => each.name !== name);
  },
});

const inReceipts = (list, change) => ({ chain_getBlock: ({ receipts }) => receipts?.[list].forEach(change) });
const falsify = (root, isWrong) => ({
  chain_getBlock: (block) => isWrong(block.height) && Object.assign(block, { [root]: 'aa' }),
});
const dropReports = (isDropped) => ({
  chain_getBlock(block) {
    block.transactions = block.transactions.filter((each) => each.kind !== 'observation' || !isDropped(each));
  },
});
const noReports = dropReports(() => true);
const silenceFrom = (first) => dropReports(({ account, step }) => account === 'oracle-0' && step >= first);
const noAuction = {
  chain_getBlock({ receipts }) {
    if (receipts) receipts.trades = receipts.trades.filter(({ kind }) => kind !== 'AUCTION');
  },
};

/** No contract is signed, and each log keeps only these kinds. */
const keepTalks = (...kinds) => ({
  evidence({ nodes, data }) {
    data.trades = data.trades.map((trade) => (trade.kind === 'P2P' ? { ...trade, kind: 'AUCTION' } : trade));
    for (const { activity } of nodes)
      activity.talks = activity.talks.filter(({ kind }) => kinds.includes(kind));
  },
});

/** All agents order in every step, and the auction matches the first with each of the others in turn. */
const matchAlways = (...kinds) => ({
  evidence({ nodes, data }) {
    const steps = [0, 1, 2, 3, 4, 5];
    data.trades = steps.map((step) => ({
      kind: 'AUCTION',
      step,
      seller: 'p-0000',
      buyer: `p-000${1 + (step % 4)}`,
    }));
    for (const [i, { activity }] of nodes.entries()) {
      activity.decided = steps.map((step) => ({ kind: 'order', step }));
      activity.talks = steps.flatMap((step) =>
        kinds.map((kind) => ({ kind, step, partner: `p-000${i ? 0 : 1}` })),
      );
    }
  },
});

const PLANTS = [
  ['terms', 'the genesis of n01', falsify('stateRoot', (height) => height === 0)],
  ['replay', 'poolMicroEurPerKwh', inReceipts('settlements', ({ sharing }) => sharing.poolMicroEurPerKwh++)],
  [
    'statements',
    'n04 on p-0000: totals.amountNanoEur',
    {
      prosumer_getStatement: ({ totals }, node) =>
        node === 'n04' && Object.assign(totals, { amountNanoEur: '1' }),
    },
  ],
  ['oracles', 'oracle-0 on n02 reported nothing', noReports],
  ['auction', 'steps with crossing orders', noAuction],
  ['negotiation', 'proposals arrived', keepTalks('intent', 'propose', 'lapsed')],
];

const FURTHER_PLANTS = [
  ['replay', 'stateRoot', falsify('stateRoot', (height) => height > 0)],
  ['replay', 'receiptsRoot', falsify('receiptsRoot', (height) => height === 9)],
  ['replay', 'rejects it', { chain_getBlock: ({ transactions }) => transactions.reverse() }],
  ['statements', 'lacks a line', { prosumer_getStatement: ({ lines }) => lines.pop() }],
  ['statements', 'unexpected line', { prosumer_getStatement: ({ lines }) => lines.push(...lines.slice(-1)) }],
  ['statements', 'step 0 is left out', { prosumer_getStatement: (stated) => stated.fromStep++ }],
  [
    'oracles',
    'in 3 of 6 steps, first in step 3',
    dropReports(({ account, step }) => account === 'oracle-1' && step > 2),
  ],
  [
    'oracles',
    'oracle-2 on n04 reported 7 microEUR/kWh',
    {
      chain_getBlock({ transactions }) {
        for (const each of transactions)
          if (each.account === 'oracle-2') each.payload.wholesaleMicroEurPerKwh = 7;
      },
    },
  ],
  [
    'oracles',
    'for step 4, not 90000',
    {
      evidence: ({ manifest }) =>
        (manifest.stated = { meters: [], prices: [{ fromStep: 4, microEurPerKwh: 90_000 }] }),
    },
  ],
  [
    'auction',
    'no agent placed an order',
    {
      evidence({ data }) {
        Object.assign(data, { orders: [], trades: [] });
        for (const line of data.settlements) line[line.member === 'p-0000' ? 'exportWh' : 'importWh'] += 9000;
      },
    },
  ],
  ['negotiation', 'offers were accepted', keepTalks('accept')],
  ['negotiation', 'no member published an intent', matchAlways()],
  ['negotiation', 'no proposal, although', matchAlways('intent')],
  ['negotiation', 'no negotiated trade, although the auction', matchAlways('intent', 'propose', 'reject')],
];

it('a sound community passes every check', async () => {
  const checks = await judge();
  expect(listNot('passed', checks)).toEqual([]);
  expect(checks.replay.detail).toMatch(/^30 member-steps recomputed/);
  expect(checks.oracles.detail).toMatch(/^18 reports of 3 oracles/);
});

it('a sound community fails none beside a fault and after a stop', async () => {
  expect(listNot('passed', await judge(slowMiner, stop('n02')))).toEqual([]);
});

describe.each([
  ['alone', [...PLANTS, ...FURTHER_PLANTS], []],
  ['beside a slow link, and followed by a stop', PLANTS, [slowMiner, stop('n02')]],
])('a fault %s', (_, plants, others) => {
  it.each(plants)('fails the check of the %s: %s', async (name, text, plant) => {
    expect((await judge(plant, ...others))[name]).toMatchObject({
      status: 'failed',
      detail: expect.stringContaining(text),
    });
  });
});

it('a statement fails with any one of its amounts changed', async () => {
  const listPaths = (value, path) =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, inner]) => listPaths(inner, [...path, key]))
      : [path];

  const evidence = prepareEvidence(sound.evidence);
  const executed = [];
  const call = (...asked) => ask('n01', ...asked);
  const replay = startReplay(evidence.genesis, evidence.verification.height);
  await visitBlocks([{ call }], evidence.verification.height, async (block) => {
    executed.push([block, replay.execute(block)]);
  });

  const { buyer: id } = evidence.data.trades.find(({ kind }) => kind === 'GRID_BUY');
  const stated = await call('prosumer_getStatement', { id, fromStep: 0, toStep: 5 });
  const split = stated.lines.findIndex(({ tariff }) => tariff !== null);
  const { receiptId: _, final: __, ...line } = stated.lines[split];
  const paths = [
    ...listPaths(line, ['lines', split]),
    ...listPaths({ ...stated.totals, kinds: stated.totals.kinds.slice(0, 1) }, ['totals']),
    ...['opening', 'closing', 'residual', 'later', 'balance'].map((name) => [`${name}NanoEur`]),
    ...['cost', 'standAlone', 'saving'].map((name) => ['outcome', `${name}NanoEur`]),
    ...['importWh', 'exportWh', 'substituted'].map((name) => ['readings', 0, name]),
  ];

  const unnoticed = [];
  for (const path of paths) {
    const changed = structuredClone(stated);
    const holder = path.slice(0, -1).reduce((value, key) => value[key], changed);
    holder[path.at(-1)] += 1;

    const witnesses = [{ name: 'n02', member: parseAccount(id), isLight: true, call: async () => changed }];
    const audit = startStatementAudit({ genesis: evidence.genesis, witnesses, steps: 6 });
    for (const pair of executed) await audit.add(...pair);
    if (!(await audit.finish()).failure) unnoticed.push(path);
  }
  expect(paths.length).toBeGreaterThan(40);
  expect(unnoticed).toEqual([]);
});

it('names the one member whom no proposal reaches', async () => {
  const deafen = {
    evidence({ nodes: [, { activity }] }) {
      activity.talks = activity.talks.filter(({ kind }) => kind === 'intent');
    },
  };
  const { negotiation } = await judge(matchAlways('intent', 'propose', 'reject'), deafen);
  expect(negotiation).toMatchObject({ status: 'failed', nodes: ['n02'] });
});

it('an oracle may miss one step, or be down, but a lagging machine does not excuse most reports', async () => {
  const lagging = [1, 2, 3].map((index) => disturb(index, { cause: 'stalled' }));

  expect((await judge(dropReports(({ step }) => step === 2))).oracles.status).toBe('passed');
  expect((await judge(silenceFrom(0), disturb(1, { cause: 'down' }))).oracles.status).toBe('passed');
  expect((await judge(noReports, ...lagging)).oracles.status).toBe('inconclusive');
});

it('a slow link does not hide one silent oracle, nor do reports from before the judged steps', async () => {
  const slow = disturb(1, { cause: 'links', sizeMs: 500 });
  const late = { evidence: (evidence) => Object.assign(evidence, { fromStep: 3 }) };

  expect((await judge(slow)).oracles.status).toBe('passed');
  for (const plants of [[silenceFrom(0)], [silenceFrom(3), late]]) {
    expect((await judge(slow, ...plants)).oracles).toMatchObject({
      status: 'inconclusive',
      detail: expect.stringContaining('oracle-0'),
    });
  }
  expect((await judge(silenceFrom(3), late)).oracles.detail).toContain('nothing in 3 of 3 steps');
});

it('proposals that never arrived still count after their senders have stopped', async () => {
  const stops = ['n01', 'n02', 'n03', 'n04', 'n05'].map(stop);
  expect((await judge(...stops)).negotiation.status).toBe('passed');
  expect((await judge(keepTalks('intent', 'propose'), ...stops)).negotiation.status).toBe('failed');
});

it.each([
  [false, 'failed'],
  [true, 'passed'],
])('a light home without its statements, where a gap is %s, has %s', async (mayHaveGap, status) => {
  const forget = {
    evidence({ nodes, verification }) {
      verification.nodes[1].isLight = true;
      nodes[1].activity.history = { mayHaveGap };
    },
    prosumer_getStatement(_, node) {
      if (node === 'n02')
        throw new WattmeshError({ code: 'HISTORY_NOT_KEPT', message: 'gone', remedy: 'none' });
    },
  };
  expect((await judge(forget)).statements.status).toBe(status);
});

it('proposals that never arrive are inconclusive on slow links, and skipped in a partition', async () => {
  const judgeBeside = async (disturbance) =>
    (await judge(keepTalks('intent', 'propose'), disturb(0, disturbance))).negotiation.status;

  expect(await judgeBeside({ cause: 'links', sizeMs: 500 })).toBe('inconclusive');
  expect(await judgeBeside({ cause: 'links' })).toBe('skipped');
});

describe('where nodes lack the blocks', () => {
  const refuse = (code, isRefusing = () => true) => ({
    chain_getBlock({ height }, node) {
      if (height > 0 && isRefusing(node))
        throw new WattmeshError({ code, message: 'no block', remedy: 'none' });
    },
  });

  it('one that keeps them is enough', async () => {
    expect(listNot('passed', await judge(refuse('HISTORY_NOT_KEPT', (node) => node !== 'n05')))).toEqual([]);
  });

  it('the checks are skipped if all have pruned them, and inconclusive if they are lost', async () => {
    const pruned = await judge(refuse('HISTORY_NOT_KEPT'));
    expect(listNot('skipped', pruned)).toEqual(['terms', 'negotiation']);
    expect(pruned.replay.detail).toContain('no running node keeps the blocks');

    expect(listNot('inconclusive', await judge(refuse('BLOCK_NOT_FOUND')))).toEqual(['terms', 'negotiation']);
  });
});
