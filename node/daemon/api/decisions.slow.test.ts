import { join } from 'node:path';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Agent, Decision } from '../../home/agent/interface.ts';
import type { NegotiationDecision } from '../../home/agent/negotiation/decisions.ts';
import { scratchFile } from '../../platform/files/testing/scratch.ts';
import { tipState } from '../access/node-access.ts';
import { renderMetrics } from '../host/metrics.ts';
import { openDecisionFile } from '../roles/member/decision-file.ts';
import { createFixture, type Fixture } from './testing/access.ts';

let fixture: Fixture;
beforeAll(async () => {
  fixture = await createFixture(5);
});

const stepDecision = (step: number): Decision => ({
  step,
  loadWh: 620,
  pvWh: 20,
  storedBeforeWh: 100,
  storedAfterWh: 0,
  imbalanceWh: -500,
  side: 'ask',
  energyWh: 500,
  contractedWh: 200,
  limitMicroEurPerKwh: -3,
  battery: 'keeps',
  reason: 'surplus',
});

const negotiationDecision = (step: number, account: number | null): NegotiationDecision => ({
  atMs: 12.5,
  step,
  kind: 'propose',
  account,
  energyWh: null,
  priceMicroEurPerKwh: -7,
  reason: 'cheap',
  others: [{ account: 3, reason: 'dear' }],
});

function nodeOf(steps: readonly Decision[], negotiations: readonly NegotiationDecision[]) {
  const agent = { decisions: () => steps, negotiations: () => negotiations } as unknown as Agent;
  return fixture.as({ agent });
}

describe('prosumer_getDecisions', () => {
  it('gives steps and negotiations with the names of members', async () => {
    const { call } = nodeOf([stepDecision(4)], [negotiationDecision(4, 2), negotiationDecision(4, null)]);
    const { steps, negotiations, complete } = await call('prosumer_getDecisions');
    expect(steps).toEqual([stepDecision(4)]);
    expect(negotiations).toEqual([
      {
        atMs: 12,
        step: 4,
        kind: 'propose',
        partner: 'p-0002',
        energyWh: null,
        priceMicroEurPerKwh: -7,
        reason: 'cheap',
        others: [{ member: 'p-0003', reason: 'dear' }],
      },
      expect.objectContaining({ partner: null }),
    ]);
    expect(complete).toBe(true);
  });

  it('gives the latest, or the first from a step on, optionally filtered by kind', async () => {
    const numbers = [1, 2, 3, 4];
    const { call } = nodeOf(
      numbers.map(stepDecision),
      numbers.map((step) => negotiationDecision(step, 1)),
    );
    const ask = async (params: object) => {
      const { steps, negotiations, complete } = await call('prosumer_getDecisions', params);
      return [steps.map(({ step }) => step), negotiations.map(({ step }) => step), complete];
    };
    expect(await ask({ limit: 4 })).toEqual([numbers, numbers, true]);
    expect(await ask({ limit: 3 })).toEqual([[2, 3, 4], [2, 3, 4], false]);
    expect(await ask({ fromStep: 2, limit: 2 })).toEqual([[2, 3], [2, 3], false]);
    expect(await ask({ fromStep: 3, limit: 2 })).toEqual([[3, 4], [3, 4], true]);
    expect(await ask({ fromStep: 2, untilStep: 3 })).toEqual([[2], [2], true]);
    expect(await ask({ untilStep: 3, limit: 1 })).toEqual([[2], [2], false]);
    expect(await ask({ kind: 'step', limit: 1 })).toEqual([[4], [], false]);
    expect(await ask({ kind: 'step' })).toEqual([numbers, [], true]);
    expect(await ask({ kind: 'negotiation', limit: 1 })).toEqual([[], [4], false]);
  });

  it("answers for a stopped testnet from the home's record, and names the steps that it lacks", async () => {
    const ended = await createFixture(6);
    await ended.run(120_000);
    expect((await ended.call('market_getStep', { step: 3 })).settled).toBe(true);

    const { dir } = scratchFile();
    const sink = openDecisionFile(join(dir, 'decisions.jsonl'), { onLost: expect.unreachable });
    const controller = { name: 'mine', calls: 3, changed: 2, limited: 1, fallbacks: 0, firstFault: null };
    const talk = {
      atMs: 12,
      step: 0,
      kind: 'propose',
      partner: 'p-0002',
      energyWh: 40,
      priceMicroEurPerKwh: -7,
      reason: 'cheap',
      others: [{ member: 'p-0003', reason: 'dear' }],
    };
    const base = { isWhole: true, negotiations: [], hasOwnTariff: false, controller };
    sink.append({ ...base, step: 0, plan: stepDecision(0), negotiations: [talk] });
    sink.append({ ...base, step: 1, plan: stepDecision(1), isWhole: false });
    sink.append({ ...base, step: 3, plan: stepDecision(3) });

    const { call } = ended.as({ dataDir: dir, config: { ...ended.access.config, member: 0, review: true } });
    expect(await call('prosumer_getDecisions', { untilStep: 4 })).toEqual({
      steps: [0, 1, 3].map(stepDecision),
      negotiations: [talk],
      controller,
      missingSteps: [{ fromStep: 1, untilStep: 3 }],
      complete: true,
      asOf: expect.anything(),
    });
    expect((await call('prosumer_getDecisions', { fromStep: 3, untilStep: 4 })).missingSteps).toEqual([]);
  });

  it('reports no gaps for a member of a stopped testnet that only mined', async () => {
    const state = tipState(fixture.access);
    const miner = { ...state.member(0), connectionW: 0 };
    const spy = vi.spyOn(state, 'member').mockReturnValue(miner);
    onTestFinished(() => spy.mockRestore());

    const config = { ...fixture.access.config, member: 0, review: true };
    const { data } = await fixture.as({ dataDir: scratchFile().dir, config }).fail('prosumer_getDecisions');
    expect(data.reason).toBe('HOUSEHOLD_DISABLED');
  });

  it("does not give a running node's decisions as another home's", async () => {
    const { message } = await nodeOf([], []).fail('prosumer_getDecisions', { home: 'p-0002' });
    expect(message).toContain('a running node knows only its own decisions');
  });

  it('is refused by a node without an agent', async () => {
    const { code, data } = await fixture.fail('prosumer_getDecisions');
    expect([code, data.reason]).toEqual([-32006, 'HOUSEHOLD_DISABLED']);
  });
});

describe('mining_getOmissions', () => {
  const authors = [
    { author: 1, blocks: 9, blocksWithOmissions: 0, omittedTransactions: 0 },
    { author: 4, blocks: 7, blocksWithOmissions: 2, omittedTransactions: 31 },
  ];
  const core = () => ({ ...fixture.core, omissions: () => ({ toleranceMs: 4000, authors }) });

  it('names every author of the main chain', async () => {
    await fixture.run(30_000);
    const { authors: seen, toleranceMs } = await fixture.call('mining_getOmissions');
    expect(toleranceMs).toBe(4000);
    expect(seen.reduce((sum, { blocks }) => sum + blocks, 0)).toBeGreaterThanOrEqual(
      fixture.core.chain.tip().height,
    );
    const other = fixture.as({ core: core() });
    expect((await other.call('mining_getOmissions')).authors).toEqual([
      { ...authors[0], author: 'p-0001' },
      { ...authors[1], author: 'p-0004' },
    ]);
  });

  it('is exported as a metrics counter per author', async () => {
    const text = await renderMetrics({ ...fixture.access, core: core() });
    expect(text).toContain('wattmesh_miner_omitted_transactions_total{author="p-0001"} 0');
    expect(text).toContain('wattmesh_miner_omitted_transactions_total{author="p-0004"} 31');
    expect(text).toMatch(/^wattmesh_chain_height \d+$/m);
    expect(text).toContain('wattmesh_peers_received_bytes_total 5000');
    expect(text).toContain('wattmesh_peers_sent_bytes_total 3000');
    const again = await renderMetrics({ ...fixture.access, core: core() });
    expect(again).toContain('wattmesh_miner_omitted_transactions_total{author="p-0004"} 31');
  });
});
