import pc from 'picocolors';
import { describe, expect, it } from 'vitest';
import { findMethod, type MethodName, type Result } from '../../../daemon/rpc/schema/methods.ts';
import { flowLines, type TopData, topLines } from './view.ts';

const plain = pc.createColors(false);

function sample<M extends MethodName>(name: M): Result<M> {
  return structuredClone(findMethod(name)!.example().result) as Result<M>;
}

function data(change: Partial<TopData> = {}): TopData {
  return {
    chain: sample('chain_getInfo'),
    kpis: sample('community_getKpis'),
    steps: [sample('market_getStep')],
    trades: sample('market_listTrades').items,
    blocks: sample('chain_getBlocks').items,
    peers: 4,
    price: null,
    forecast: [],
    ...change,
  };
}

describe('the live text view', () => {
  it('names chain, step, finality, trades, miners and the residual', () => {
    const text = topLines(data(), plain).join('\n');
    expect(text).toContain(
      'demo  step 3 delivery  height 42  peers 4\nfinal block 30, 12 blocks behind the tip',
    );
    expect(text).toContain('residual 0 Wh, 0 nanoEUR');
    expect(text).toContain('Blocks by miner');
    expect(text).toMatch(/p-\d{4} > p-\d{4}/);
  });

  it('shows the local share of the reports, and not that of the trades', () => {
    const kpis = {
      ...sample('community_getKpis'),
      localShareBps: 9740,
      figures: { meteredLocalShare: 0.971 },
    };
    expect(topLines(data({ kpis }), plain).join('\n')).toContain('local share 97.1 %');
  });

  it('shows the current and next price, and the energy of the newest settled step', () => {
    const point = sample('price_getForecast').points[0]!;
    const forecast = [3, 4].map((step) => ({ ...point, step, priceMicroEurPerKwh: 100_000 * step }));
    const step = sample('market_getStep');
    const steps = [1, 2, 3].map((number) => ({ ...step, step: number, settled: number < 3 }));
    const text = topLines(data({ price: forecast[0], forecast, steps }), plain).join('\n');
    expect(text).toContain('price now 0.3000, next 0.4000 EUR/kWh');
    expect(text).toContain('Energy of step 2 ');
    expect(topLines(data(), plain).join('\n')).toContain('price not predicted yet');

    const levied = topLines(
      data({ price: forecast[0], forecast, levies: new Map([[forecast[1].step, 70_000]]) }),
      plain,
    );
    expect(levied.join('\n')).toContain('0.0700 levy EUR/kWh\nthe levy is on import that is not shared');
    expect(text).not.toContain('levy');
  });

  it('shows a finished run with the saving of its summary, its last step and that price', () => {
    const saving = { savingNanoEur: '2805000000', membersWorseOff: 2, members: Array(12) };
    const chain = { ...sample('chain_getInfo'), step: 23, ended: { run: { steps: 24, saving } } };
    const outcome = { savingNanoEur: '3100000000', sharedWh: 0, membersWorseOff: 0, members: 12 };
    const kpis = { ...sample('community_getKpis'), outcome };
    const steps = [23, 24, 25].map((step) => ({ ...sample('market_getStep'), step, settled: true }));
    const [price, ...forecast] = [23, 24].map((step) => ({ step, priceMicroEurPerKwh: 10_000 * step }));

    const text = topLines(data({ chain, kpis, steps, price, forecast }), plain).join('\n');
    expect(text.match(/^saved .*/gm)).toEqual([
      'saved 2.81 EUR against the same homes without a community; 2 of 12 lost',
    ]);
    expect(text).toContain('Energy of step 23 ');
    expect(text).toContain('price now 0.2300 EUR/kWh');
    expect(text).not.toMatch(/^ +2[45] /m);
  });

  it('fits the sync status, whole warnings and whole blocks into 80 columns', () => {
    const message = 'the network is split: a partition cuts this node off from 6 nodes';
    const health = {
      sync: { detail: 'in sync at block 42' },
      warnings: [{ code: 'NETWORK_SPLIT', message }],
    };
    const blocks = Array(12).fill({ height: 123_456, author: 'p-0001' });

    const lines = topLines(data({ health, blocks }), plain, 79);
    expect(lines.filter((line) => line.length > 79)).toEqual([]);
    expect(lines.join(' ')).toContain(`in sync at block 42 warning: ${message} (NETWORK_SPLIT)`);
    expect(lines).toContain(Array(5).fill('123456 p-0001').join(' | '));
  });

  it('marks the delivering step and no other', () => {
    const step = sample('market_getStep');
    const steps = [2, 3, 4].map((number) => ({ ...step, step: number }));
    const marked = topLines(data({ steps }), plain).filter((line) => line.startsWith('> '));
    expect(marked).toHaveLength(1);
    expect(marked[0]).toContain('    3 ');
  });

  it('draws bars whose cells sum to the energy, and none for zero', () => {
    const step = {
      ...sample('market_getStep'),
      energy: { p2pWh: 300, auctionWh: 100, gridBuyWh: 0, gridSellWh: 0 },
    };
    const cells = flowLines(step, plain).map((line) => [...line].filter((cell) => cell === '█').length);
    expect(cells).toEqual([0, 23, 8, 0, 0]);
    const idle = { ...step, energy: { p2pWh: 0, auctionWh: 0, gridBuyWh: 0, gridSellWh: 0 } };
    expect(flowLines(idle, plain).join('')).not.toContain('█');
  });

  it('says what finality and the node are waiting for', () => {
    const chain = sample('chain_getInfo');
    const stuck = { ...chain, safeMode: 'a deep branch', finality: { ...chain.finality, reached: false } };
    const text = topLines(data({ chain: stuck }), plain).join('\n');
    expect(text).toContain('waiting for blocks from');
    expect(text).toContain('safe mode: a deep branch');
  });

  it('shows a chain without trades, prices or blocks', () => {
    const text = topLines(data({ trades: [], blocks: [], steps: [] }), plain).join('\n');
    expect(text).toContain('none yet');
  });
});
