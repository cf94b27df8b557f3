import * as z from 'zod';
import { FIGURES, NODE_FIGURE_KEYS, type NodeFigures } from '../../../chain/accounting/figures.ts';
import { accountName, accountParam, asOf, bps, MAX_LIMIT, ms, nanoEur, uint, uint32 } from './common.ts';
import { incentiveRates } from './incentives.ts';
import { method } from './method.ts';
import { outcome, SAMPLE_OUTCOME } from './outcome.ts';
import { SAMPLE_AS_OF } from './samples.ts';
import { tiersWh } from './shared.ts';

function figures() {
  const fields = NODE_FIGURE_KEYS.map((key) => {
    const { name, unit } = FIGURES[key];
    return [key, (unit === 'nanoEUR' ? nanoEur() : z.number()).nullable().describe(name)];
  });
  return z.strictObject(Object.fromEntries(fields)) as unknown as z.ZodType<NodeFigures, NodeFigures>;
}

const SAMPLE_FIGURES: NodeFigures = {
  meteredSavingNanoEur: SAMPLE_OUTCOME.savingNanoEur,
  meteredStandAloneNanoEur: SAMPLE_OUTCOME.standAloneNanoEur,
  settledCostNanoEur: SAMPLE_OUTCOME.costNanoEur,
  meteredWorseOff: 0,
  sharedWh: 750,
  meteredLocalShare: 0.1013,
  boughtContractWh: 0,
  boughtAuctionWh: 2300,
  nettedWh: 0,
  boughtGridWh: 5100,
  soldGridWh: 400,
  feesOnTradesNanoEur: '4137500',
  sharingChargesNanoEur: '0',
  leviesNanoEur: '0',
  penaltiesNanoEur: '0',
  rewardsNanoEur: '0',
  bonusesNanoEur: '0',
  refundsNanoEur: '0',
};

function kpis() {
  return z.strictObject({
    fromStep: uint32(),
    toStep: uint32().describe('last step counted'),
    settledSteps: uint32(),
    figures: figures().describe('defined in figures.md; null: unknown'),
    outcome: outcome().describe('over the settled steps of the range'),
    trades: uint32(),
    energy: tiersWh(),
    importWh: uint().describe("sum of the members' settled imports"),
    exportWh: uint(),
    residualWh: z.int().describe('energy not covered by a trade or netting; 0 in a consistent ledger'),
    localShareBps: bps()
      .nullable()
      .describe('(negotiated + auction + netting) / total purchases; null: no purchases'),
    meteredLocalShareBps: bps()
      .nullable()
      .describe('the local share: shared energy / metered net imports; null: no imports'),
    communityPriceMicroEurPerKwh: z
      .int()
      .nullable()
      .describe('Wh-weighted mean purchase price over all tiers; null: no purchases'),
    feesNanoEur: nanoEur().describe('network fees plus sharing charges'),
    bonusesNanoEur: nanoEur().describe('bonuses plus rewards, without posted rewards'),
    penaltiesNanoEur: nanoEur().describe(
      "penalties, levies and the auction's margin, without posted penalties",
    ),
    balances: z.strictObject({
      membersNanoEur: nanoEur(),
      aggregatorNanoEur: nanoEur(),
      networkOperatorNanoEur: nanoEur(),
      fundNanoEur: nanoEur(),
      treasuryNanoEur: nanoEur(),
      residualNanoEur: nanoEur().describe('sum of all balances; 0 in a consistent ledger'),
    }),
    blocksPerMiner: z.array(z.strictObject({ member: accountName(), blocks: uint32() })),
    asOf: asOf(),
  });
}

function dayStep() {
  return z.strictObject({
    step: uint32(),
    calendarMs: ms(),
    sharedWh: uint().nullable().describe('null: not settled'),
    gridWh: z.int().nullable().describe('settled net import that was not shared; negative: export'),
    netImportWh: z.int().optional().describe('only for one member; negative: it gave the shared energy'),
    loadWh: z
      .int()
      .nullable()
      .describe('null, like PV and battery, except for simulated homes of a local testnet'),
    pvWh: z.int().nullable(),
    batteryWh: z.int().nullable().describe('discharged; negative: charged'),
    unknownHomes: uint32()
      .optional()
      .describe('only with `partial`: the settled homes that its sums leave out; absent: none, or all'),
    tiers: z
      .strictObject({
        ownWh: uint()
          .nullable()
          .describe('load that the homes covered without importing; null with `loadWh`'),
        p2pWh: uint().describe('negotiated between members, whether or not it was delivered'),
      })
      .optional()
      .describe('only for settled steps of the whole community, like `rates`'),
    rates: incentiveRates()
      .optional()
      .describe('the levies and the reward on exact readings, after their caps'),
  });
}

export const communityMethods = {
  community_getOverview: method({
    summary: 'Get the total saving and the latest day of energy, for the community or one member',
    access: 'read',
    light: true,
    params: () =>
      z.strictObject({
        member: accountParam()
          .optional()
          .describe('default: the community; a light node answers only for its own member'),
        toStep: uint32().optional().describe('the last step of `day`'),
        steps: z.int().min(1).max(MAX_LIMIT).optional().describe('the length of `day`'),
        partial: z
          .boolean()
          .optional()
          .describe(
            'if some homes are unknown, sum load, PV, battery and own use of the others instead of giving null',
          ),
      }),
    result: () =>
      z.strictObject({
        outcome: outcome(),
        largestLossNanoEur: nanoEur()
          .nullable()
          .describe('of the members in `outcome`; 0 if none is worse off, null if the saving is unknown'),
        fundNanoEur: nanoEur()
          .nullable()
          .describe(
            "the fund's balance: grants, levies and penalties not yet paid out; null on a light node",
          ),
        day: z
          .array(dayStep())
          .describe('by default 24 hours up to the latest settled step; on a new chain, its first 24 hours'),
        asOf: asOf(),
      }),
    example: () => ({
      params: { member: 'p-0003' },
      result: {
        outcome: SAMPLE_OUTCOME,
        largestLossNanoEur: '0',
        fundNanoEur: '0',
        day: [
          {
            step: 3,
            calendarMs: 1_755_252_000_000,
            sharedWh: 750,
            gridWh: 0,
            loadWh: 900,
            pvWh: 150,
            batteryWh: 0,
          },
        ],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
  community_getKpis: method({
    summary: 'Get community energy, money and block KPIs for a range of steps (default: all)',
    access: 'read',
    light: false,
    params: () =>
      z
        .strictObject({ fromStep: uint32().optional(), toStep: uint32().optional() })
        .refine(
          ({ fromStep, toStep }) => fromStep === undefined || toStep === undefined || fromStep <= toStep,
          { message: 'fromStep must not exceed toStep' },
        ),
    result: kpis,
    example: () => ({
      params: { fromStep: 0, toStep: 3 },
      result: {
        fromStep: 0,
        toStep: 3,
        settledSteps: 3,
        figures: SAMPLE_FIGURES,
        outcome: SAMPLE_OUTCOME,
        trades: 14,
        energy: { p2pWh: 0, auctionWh: 2300, gridBuyWh: 5100, gridSellWh: 400 },
        importWh: 7400,
        exportWh: 2700,
        residualWh: 0,
        localShareBps: 3108,
        meteredLocalShareBps: 1013,
        communityPriceMicroEurPerKwh: 221_300,
        feesNanoEur: '4137500',
        bonusesNanoEur: '0',
        penaltiesNanoEur: '0',
        balances: {
          membersNanoEur: '-1106875000',
          aggregatorNanoEur: '1104737500',
          networkOperatorNanoEur: '2137500',
          fundNanoEur: '1000000000',
          treasuryNanoEur: '-1000000000',
          residualNanoEur: '0',
        },
        blocksPerMiner: [{ member: 'p-0003', blocks: 5 }],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
