/** The chain of a simulated community under another policy, through the handler. */
import { beforeAll, describe, expect, it } from 'vitest';
import { createFixture, type Fixture, VERSIONS } from '../testing/access.ts';

describe.each(VERSIONS)('on protocol %i', (version) => {
  let fixture: Fixture;
  beforeAll(async () => {
    fixture = await createFixture(11, { version });
    await fixture.run(150_000);
  });

  describe('regulator_simulatePolicy', () => {
    it('reproduces the chain when nothing changes', async () => {
      const policy = await fixture.call('regulator_getPolicy');
      const same = await fixture.call('regulator_simulatePolicy', { change: {} });
      expect(same.exact).toBe(true);
      expect(same.settledSteps).toBeGreaterThan(2);
      expect(same.fundNanoEur).toEqual({ actual: policy.fundNanoEur, simulated: policy.fundNanoEur });
      for (const { actual, simulated, changeNanoEur } of same.members) {
        expect(simulated).toEqual(actual);
        expect(changeNanoEur).toBe('0');
      }
      const kpis = await fixture.call('community_getKpis', { fromStep: 0, toStep: same.toStep! });
      const kpi = (key: string) => same.kpis.find((row) => row.key === key)!.actual;
      expect(Number(kpi('boughtAuctionWh')) + Number(kpi('boughtContractWh'))).toBe(
        kpis.energy.auctionWh + kpis.energy.p2pWh,
      );
      expect(Number(kpi('boughtGridWh'))).toBe(kpis.energy.gridBuyWh);
    });

    it('removes bonuses and penalties with the objective', async () => {
      const off = await fixture.call('regulator_simulatePolicy', { change: { objective: 'none' } });
      expect(off.exact).toBe(true);
      expect(off.policy.simulated.objective).toBe('none');
      expect(off.bonusesNanoEur.simulated).toBe('0');
      expect(off.penaltiesNanoEur.simulated).toBe('0');
      expect(off.rewarded.simulated + off.penalised.simulated).toBe(0);
      expect(BigInt(off.bonusesNanoEur.actual) + BigInt(off.penaltiesNanoEur.actual)).toBeGreaterThan(0n);
      // Factors move money between members and their fund: total payments to outsiders are unchanged.
      const cost = off.kpis.find(({ key }) => key === 'communityCostNanoEur')!;
      expect(cost.simulated).toBe(cost.actual);
      const change = off.members.reduce((sum, row) => sum + BigInt(row.changeNanoEur), 0n);
      const members = off.kpis.find(({ key }) => key === 'membersCostNanoEur')!;
      expect(change).toBe(BigInt(members.simulated!) - BigInt(members.actual!));
    });

    it('counts the requested steps only', async () => {
      const two = await fixture.call('regulator_simulatePolicy', {
        change: { objective: 'maximum-chaos' },
        fromStep: 1,
        toStep: 2,
      });
      expect(two).toMatchObject({ fromStep: 1, toStep: 2, settledSteps: 2, exact: true });
      expect(two.asOf.height).toBe(two.blocks);
    });

    it('refuses an invalid policy and a reversed step range', async () => {
      const change = { aggregatorFeeBps: 20_000 };
      expect(await fixture.fail('regulator_simulatePolicy', { change })).toMatchObject({
        message: expect.stringContaining('a share above 1'),
      });
      expect(
        await fixture.fail('regulator_simulatePolicy', { change: {}, fromStep: 3, toStep: 2 }),
      ).toMatchObject({ data: { reason: 'RPC_INVALID_PARAMS' } });
    });

    it('runs one replay at a time', async () => {
      const first = fixture.call('regulator_simulatePolicy', { change: {} });
      expect(await fixture.fail('regulator_simulatePolicy', { change: {} })).toMatchObject({
        data: { reason: 'POLICY_REPLAY_BUSY' },
      });
      expect((await first).exact).toBe(true);
      expect((await fixture.call('regulator_simulatePolicy', { change: {} })).exact).toBe(true);
    });
  });
});
