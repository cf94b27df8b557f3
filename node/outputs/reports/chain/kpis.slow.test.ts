/** Market KPIs of a finished chain: the bonuses due, its proofs, and why a figure is missing. */

import { beforeAll, describe, expect, it } from 'vitest';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { createKpiTally } from '../../../home/analytics/kpi/kpi-tally.ts';
import { simulateCommunity } from '../../../lab/studies/community/run.ts';
import type { ChainData } from './collect.ts';
import { kpisCsv, pricedSteps } from './kpis.ts';
import { type ProofAudit, proofCheck } from './kpis-proofs.ts';
import type { FlowsOf } from './steps.ts';

const STEPS = 6;

/** `kpis.csv` by key. */
let rows: Map<string, { value: string; note: string }>;
beforeAll(async () => {
  const given = { preset: 'demo', steps: STEPS, seed: '42', protocol: 5 };
  const { files } = await simulateCommunity(given, new AbortController().signal);
  const lines = files['kpis.csv']!.trimEnd().split('\n');
  rows = new Map(
    lines.map((line) => {
      const [key = '', value = '', , ...note] = line.split(',');
      return [key, { value, note: note.join(',') }];
    }),
  );
});

describe('the figures of a simulated chain', () => {
  it('match the bonuses due with those paid by a solvent fund, to the nanoEUR', () => {
    expect(Number(rows.get('fundOutNanoEur')!.value)).toBeGreaterThan(0);
    expect(rows.get('bonusCoverageShare')!.value).toBe('1');
  });

  it('give a zero price of regulation by replay: factors only move money inside the community', () => {
    expect(rows.get('priceOfRegulationNanoEur')!.value).toBe('0');
  });

  it('include proofs under 2 KB, which detect every change', () => {
    expect(rows.get('tamperDetectionShare')!.value).toBe('1');
    expect(Number(rows.get('proofBytes')!.value)).toBeGreaterThan(500);
    expect(Number(rows.get('proofBytes')!.value)).toBeLessThanOrEqual(2048);
  });

  it('give a reason exactly when a value is missing', () => {
    for (const [key, { value, note }] of rows) {
      if (key !== 'kpi') expect([key, value === '']).toEqual([key, note !== '']);
    }
    expect(rows.get('manipulationGainRatio')!.note).toContain('wattmesh simulate manipulation');
  });
});

describe('energy behind the meters', () => {
  const line = { step: 0, height: 1, importWh: 500, exportWh: 0, boughtWh: 500, soldWh: 0, bonusBps: 10_000 };
  const data = {
    blocks: [{ height: 1, marketClockMs: 0 }],
    settlements: ['p-0000', 'p-0001'].map((member) => ({ ...line, member, correctedWh: 0 })),
    clearings: [{ step: 0, wholesaleMicroEurPerKwh: 110_000 }],
    trades: [],
    orders: [],
  } as unknown as ChainData;
  const flows = { loadWh: 700, pvWh: 100, storedWh: 40, chargedWh: -90 };
  const measured = (flowsOf: FlowsOf) => {
    const genesis = createTestGenesis({ members: 2, miners: 1 });
    const tally = createKpiTally(genesis);
    for (const step of pricedSteps(data, { genesis, flowsOf })) tally.add(step);
    return { kpis: tally.kpis(), quality: tally.quality };
  };

  it('is measured when every home reported it, with battery flows from the home, not the meter', () => {
    const { kpis } = measured(() => flows);
    expect(kpis).toMatchObject({ loadWh: 1400n, pvWh: 200n, dischargedWh: 180n, storedWh: 80n });
  });

  it('is empty, with a reason, if one home did not report it', () => {
    const run = measured((member) => (member === 'p-0000' ? flows : null));
    expect(run.kpis).toMatchObject({ importWh: 1000n, loadWh: null, dischargedWh: null, storedWh: null });
    expect(kpisCsv(run)).toMatch(/^loadWh,,Wh,"behind-the-meter data is missing/m);
  });
});

describe('the check of the proofs', () => {
  const audit: ProofAudit = { proofs: 2, sound: 2, planted: 64, detected: 64, proofBytes: 900, checkMs: 3 };

  it('passes when all verify and all changes are detected', () => {
    expect(proofCheck(audit).ok).toBe(true);
    expect(proofCheck({ ...audit, sound: 1 }).ok).toBe(false);
    expect(proofCheck({ ...audit, detected: 63 }).ok).toBe(false);
    expect(proofCheck(null).ok).toBe(false);
  });
});
