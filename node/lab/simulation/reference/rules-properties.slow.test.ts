import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AUCTION_RULES } from '../../../chain/market/clearing/auction-rules.ts';
import { createBook } from '../../../chain/market/clearing/book.ts';
import type { AuditedMember, Standing } from '../../../chain/market/policies/interface.ts';
import { auditStep } from '../../../chain/market/policies/objectives.ts';
import { createTestGenesis } from '../../../chain/market/testing/helpers.ts';
import { Receipts } from '../../../chain/protocol/receipts.ts';
import { matchBook } from './matching.ts';
import { referenceGenesis } from './model.ts';
import { audit } from './objectives.ts';

const ZONES = 3;
const price = fc.oneof(fc.integer({ min: -4, max: 12 }), fc.integer({ min: -90_000, max: 260_000 }));
const row = fc.record({
  zone: fc.nat({ max: ZONES - 1 }),
  side: fc.constantFrom(0, 1),
  energyWh: fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 100_000 })),
  limitMicroEurPerKwh: price,
  account: fc.nat({ max: 7 }),
  order: fc.nat(),
});
const markets = fc.record({
  rows: fc.array(row, { maxLength: 20, size: 'max' }),
  isOneZone: fc.boolean(),
  fees: fc.array(fc.constantFrom(0, 1, 2, 500), { minLength: ZONES, maxLength: ZONES }),
  prices: fc.tuple(price, price),
});

describe('the rules of the reference and of the node', () => {
  const names = Object.keys(AUCTION_RULES) as (keyof typeof AUCTION_RULES)[];
  it.each(names)('agree on every fill: %s', async (name) => {
    let traded = 0;
    await fc.assert(
      fc.property(markets, ({ rows: drawn, isOneZone, fees, prices }) => {
        const byOrder = [...drawn].sort((a, b) => a.order - b.order);
        const rows = drawn.map((entry) => ({
          ...entry,
          zone: isOneZone ? 1 : entry.zone,
          rank: byOrder.indexOf(entry),
        }));
        const [sell, buy] = [Math.min(...prices), Math.max(...prices)];
        const node = AUCTION_RULES[name](createBook(rows), {
          tariff: { feeMicroEurPerKwh: fees },
          gridBuyMicroEurPerKwh: buy,
          gridSellMicroEurPerKwh: sell,
          owner: Uint32Array.from(rows, ({ account }) => account),
        });
        const exact = rows.map((entry) => ({
          ...entry,
          energyWh: BigInt(entry.energyWh),
          limitMicroEurPerKwh: BigInt(entry.limitMicroEurPerKwh),
        }));
        const terms = { fees: fees.map(BigInt), grid: { buy: BigInt(buy), sell: BigInt(sell) } };
        const choice = { clearingRule: names.indexOf(name), thinMarketMembers: 0 };
        const reference = matchBook(exact, terms, choice);
        expect(
          reference.matches.map((match) => ({
            sellerRank: match.ask.rank,
            buyerRank: match.bid.rank,
            energyWh: Number(match.energyWh),
            sellerPriceMicroEurPerKwh: Number(match.sellerPrice),
            buyerPriceMicroEurPerKwh: Number(match.buyerPrice),
          })),
        ).toEqual(
          node.fills.map((fill) => ({
            sellerRank: rows[fill.sellerIndex]!.rank,
            buyerRank: rows[fill.buyerIndex]!.rank,
            energyWh: fill.energyWh,
            sellerPriceMicroEurPerKwh: fill.sellerPriceMicroEurPerKwh,
            buyerPriceMicroEurPerKwh: fill.buyerPriceMicroEurPerKwh,
          })),
        );
        expect(reference.zonePrices.map((zone) => (zone === null ? null : Number(zone)))).toEqual(
          node.zonePriceMicroEurPerKwh,
        );
        if (node.fills.length > 0) traded++;
      }),
      { numRuns: 1200 },
    );
    expect(traded).toBeGreaterThan(200);
  });
});

const energy = fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 5000 }), fc.nat({ max: 3_000_000_000 }));
const audited = fc.record({
  metering: fc.constantFrom<AuditedMember['metering']>('exact', 'exact', 'exact', 'substituted', 'catch-up'),
  importWh: energy,
  exportWh: energy,
  boughtWh: fc.oneof(fc.constant(0), energy),
  soldWh: fc.oneof(fc.constant(0), energy),
  gridWh: fc.oneof(
    fc.constant(0),
    energy,
    energy.map((wh) => -wh),
  ),
  brokenSteps: fc.constantFrom(0, 1, 2, 254, 255),
  counts: fc.tuple(fc.nat({ max: 12 }), fc.nat({ max: 12 })),
  suspendedUntilStep: fc.constantFrom(0, 7, 90),
});

describe.each([5, 7])('the objectives of the reference and of the node, version %i', (version) => {
  const genesis = createTestGenesis({ members: 6, miners: 1 });
  const first = referenceGenesis(genesis);
  const nextToClear = 7;
  const seen = new Set<string>();

  it.each([0, 1, 2, 3, 4])('agree on counts, factors, suspensions and reasons: %i', async (objective) => {
    const lines = fc.array(audited, { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(lines, fc.constantFrom(-1, 0, 1, 5000), (members, dearer) => {
        const wholesale = genesis.params.defaultWholesaleMicroEurPerKwh + dearer;
        const policy = { ...genesis.policy, objective };
        const step = {
          step: 3,
          nextStepToClear: nextToClear,
          sparesBreaches: version === 7,
          wholesaleMicroEurPerKwh: wholesale,
          defaultWholesaleMicroEurPerKwh: genesis.params.defaultWholesaleMicroEurPerKwh,
          members: members.map((line, member) => ({
            ...line,
            member,
            gridBoughtWh: Math.max(0, -line.gridWh),
            gridSoldWh: Math.max(0, line.gridWh),
          })),
        };
        const before = (member: number): Standing => {
          const { counts, brokenSteps, suspendedUntilStep } = members[member]!;
          const [rewardCount, penaltyCount] = counts;
          return { rewardCount, penaltyCount, brokenSteps, suspendedUntilStep, bonusBps: 1, penaltyBps: 1 };
        };
        const state = {
          ...first,
          extension: { activated: [{ version, fromStep: 0 }] },
          policy,
          nextToClear,
          members: genesis.members.map((member, i) => ({
            ...member,
            suspendedUntilStep: members[i]?.suspendedUntilStep ?? 0,
          })),
          accounts: first.accounts.map((account, i) => {
            const [p2pSteps, gridSteps] = members[i]?.counts ?? [0, 0];
            return { ...account, p2pSteps, gridSteps, brokenSteps: members[i]?.brokenSteps ?? 0 };
          }),
        };
        const progress = {
          genesis,
          clockMs: 0,
          height: 1,
          author: 0,
          receipts: Receipts.defaultValue(),
          state,
        };
        const exact = step.members.map((line) => ({
          member: line.member,
          metering: line.metering,
          importWh: BigInt(line.importWh),
          exportWh: BigInt(line.exportWh),
          boughtWh: BigInt(line.boughtWh),
          soldWh: BigInt(line.soldWh),
          gridBoughtWh: BigInt(line.gridBoughtWh),
          gridSoldWh: BigInt(line.gridSoldWh),
        }));
        const reference = audit(progress, { step: step.step, reference: BigInt(wholesale) }, exact);
        const after = reference.progress.state;
        const found = exact.map(({ member }, i) => {
          const { p2pSteps, gridSteps, bonusBps, penaltyBps, brokenSteps } = after.accounts[member]!;
          return {
            member,
            standing: {
              rewardCount: p2pSteps,
              penaltyCount: gridSteps,
              bonusBps: Number(bonusBps),
              penaltyBps: Number(penaltyBps),
              brokenSteps,
              suspendedUntilStep: after.members[member]!.suspendedUntilStep,
            },
            suspend: reference.progress.receipts.actions.some((action) => action.member === member),
            reasons: reference.reasons[i],
          };
        });
        expect(found).toEqual(auditStep(policy, step, before));
        for (const bits of reference.reasons) {
          for (let bit = 0; bit < 13; bit++) if (Math.floor(bits / 2 ** bit) % 2 === 1) seen.add(`${bit}`);
        }
      }),
      { numRuns: 1500 },
    );
  });

  it('covered every reason', () => {
    expect(seen.size).toBe(13);
  });
});
