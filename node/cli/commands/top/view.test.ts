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
    forecast: [],
    ...change,
  };
}

describe('the live text view', () => {
  it('names chain, step, finality, trades, miners and the residual', () => {
    const text = topLines(data(), plain).join('\n');
    expect(text).toContain('demo  step 3 delivery  height 42  final 30  peers 4');
    expect(text).toContain('residual 0 Wh, 0 nanoEUR');
    expect(text).toContain('Blocks by miner');
    expect(text).toMatch(/p-\d{4} > p-\d{4}/);
  });

  it('shows the current and next price, and the energy of the newest settled step', () => {
    const point = sample('price_getForecast').points[0]!;
    const forecast = [3, 4].map((step) => ({ ...point, step, priceMicroEurPerKwh: 100_000 * step }));
    const step = sample('market_getStep');
    const steps = [1, 2, 3].map((number) => ({ ...step, step: number, settled: number < 3 }));
    const text = topLines(data({ forecast, steps }), plain).join('\n');
    expect(text).toContain('price now 0.3000, next 0.4000 EUR/kWh');
    expect(text).toContain('Energy of step 2 ');
    expect(topLines(data(), plain).join('\n')).toContain('price not predicted yet');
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

  it('reports stalled finality, and why a node is waiting', () => {
    const chain = sample('chain_getInfo');
    const stuck = { ...chain, safeMode: 'a deep branch', finality: { ...chain.finality, reached: false } };
    const text = topLines(data({ chain: stuck }), plain).join('\n');
    expect(text).toContain('no quorum');
    expect(text).toContain('safe mode: a deep branch');
  });

  it('shows a chain without trades, prices or blocks', () => {
    const text = topLines(data({ trades: [], blocks: [], steps: [] }), plain).join('\n');
    expect(text).toContain('none yet');
  });
});
