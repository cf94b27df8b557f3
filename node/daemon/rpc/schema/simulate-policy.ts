import * as z from 'zod';
import { accountName, asOf, bps, int32, nanoEur, text, uint, uint32 } from './common.ts';
import { method } from './method.ts';
import { policyChange, policyFields } from './regulator.ts';
import { SAMPLE_AS_OF, SAMPLE_POLICY } from './samples.ts';

function both<T extends z.ZodType>(value: () => T) {
  return z.strictObject({ actual: value(), simulated: value() });
}

/** A KPI as a decimal: exact Wh, nanoEUR and counts, shares and ratios with six places; null: not defined. */
function kpiValue() {
  return z
    .string()
    .regex(/^-?\d+(?:\.\d+)?$/)
    .nullable();
}

function memberSide() {
  return z.strictObject({
    billNanoEur: nanoEur().describe(
      'net cost over all tiers, including fees, penalties and bonuses; negative: income',
    ),
    bonusNanoEur: nanoEur(),
    penaltyNanoEur: nanoEur(),
    boughtWh: uint().describe('from members'),
    soldWh: uint().describe('to members'),
    gridBoughtWh: uint(),
    gridSoldWh: uint(),
    rewardCount: uint32().describe('counter behind the bonus factor, after the last step'),
    penaltyCount: uint32(),
    bonusBps: bps(),
    penaltyBps: bps(),
    suspensions: uint32().describe('number of automatic suspensions'),
  });
}

function suspension() {
  return z.strictObject({
    member: accountName(),
    fromStep: uint32(),
    untilStep: uint32().describe('first step in which the member may trade again'),
  });
}

function result() {
  return z.strictObject({
    fromStep: uint32(),
    toStep: uint32().nullable().describe('last step counted; null: none is settled yet'),
    settledSteps: uint32(),
    blocks: uint32().describe('replayed, from the first block on'),
    exact: z.boolean().describe('replaying under the actual policy reproduced the state root'),
    policy: both(() => z.strictObject(policyFields())).describe('in force at the end of each replay'),
    fundNanoEur: both(nanoEur).describe('balance at the end of each replay'),
    bonusesNanoEur: both(nanoEur),
    bonusesDueNanoEur: both(nanoEur).describe('bonuses earned, whether or not the fund could pay them'),
    penaltiesNanoEur: both(nanoEur),
    rewarded: both(uint32).describe('members with a bonus factor above 1 after the last step'),
    penalised: both(uint32),
    kpis: z.array(
      z.strictObject({ key: text(60), unit: text(20), actual: kpiValue(), simulated: kpiValue() }),
    ),
    members: z.array(
      z.strictObject({
        member: accountName(),
        changeNanoEur: nanoEur().describe('simulated minus actual bill; positive: would have paid more'),
        actual: memberSide(),
        simulated: memberSide(),
      }),
    ),
    suspensions: both(() => z.array(suspension())),
    refused: z
      .array(z.strictObject({ code: text(60), count: int32() }))
      .describe(
        'transactions that are invalid under the alternative policy, such as orders of suspended members',
      ),
    asOf: asOf(),
  });
}

const SAMPLE_SIDE = {
  billNanoEur: '150000000',
  bonusNanoEur: '0',
  penaltyNanoEur: '0',
  boughtWh: 750,
  soldWh: 0,
  gridBoughtWh: 300,
  gridSoldWh: 0,
  rewardCount: 1,
  penaltyCount: 1,
  bonusBps: 10_000,
  penaltyBps: 10_000,
  suspensions: 0,
};

export const simulatePolicyMethods = {
  regulator_simulatePolicy: method({
    summary: 'Replay the chain under an alternative policy and compare; member behaviour is held fixed',
    access: 'read',
    light: false,
    callsPerMinute: 30,
    params: () =>
      z
        .strictObject({
          change: policyChange().describe('changes to the current policy; omitted fields keep their values'),
          fromStep: uint32()
            .default(0)
            .describe('first step to which the alternative policy and the comparison apply'),
          toStep: uint32().optional().describe('last step counted (default: the last settled)'),
        })
        .refine(({ fromStep, toStep }) => toStep === undefined || fromStep <= toStep, {
          message: 'fromStep must not exceed toStep',
        }),
    result,
    example: () => ({
      params: { change: { objective: 'none' as const } },
      result: {
        fromStep: 0,
        toStep: 3,
        settledSteps: 4,
        blocks: 42,
        exact: true,
        policy: { actual: SAMPLE_POLICY, simulated: { ...SAMPLE_POLICY, objective: 'none' as const } },
        fundNanoEur: { actual: '1000000000', simulated: '1015000000' },
        bonusesNanoEur: { actual: '15000000', simulated: '0' },
        bonusesDueNanoEur: { actual: '15000000', simulated: '0' },
        penaltiesNanoEur: { actual: '0', simulated: '0' },
        rewarded: { actual: 1, simulated: 0 },
        penalised: { actual: 0, simulated: 0 },
        kpis: [{ key: 'localShare', unit: 'share', actual: '0.410000', simulated: '0.410000' }],
        members: [
          {
            member: 'p-0003',
            changeNanoEur: '15000000',
            actual: { ...SAMPLE_SIDE, billNanoEur: '135000000', bonusNanoEur: '15000000', bonusBps: 10_200 },
            simulated: SAMPLE_SIDE,
          },
        ],
        suspensions: { actual: [], simulated: [] },
        refused: [],
        asOf: SAMPLE_AS_OF,
      },
    }),
  }),
};
