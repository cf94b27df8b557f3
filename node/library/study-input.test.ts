import { describe, expect, it } from 'vitest';
import { drawCommunity } from '../lab/studies/market/drawn-community.ts';
import { loadStudyInput } from './study-input.ts';

const load = (prosumers: number) => loadStudyInput({ prosumers }, { warn() {}, note() {} });

describe('--prosumers of a simulation', () => {
  it('counts the miners, and keeps the first homes', async () => {
    const input = await load(10);
    const { members, miners } = drawCommunity(input.preset, '42', null, input).genesis;
    const usual = drawCommunity(input.preset, '42', null).genesis.members;

    expect(miners).toHaveLength(10);
    expect(members.map(({ pvWp, areaM2 }) => [pvWp, areaM2])).toEqual(
      usual.slice(0, 10).map(({ pvWp, areaM2 }) => [pvWp, areaM2]),
    );
  });

  it.each([
    [9, 'USAGE'],
    [10.5, 'USAGE'],
    [Number.NaN, 'USAGE'],
    [2731, 'GENESIS_SIZE'],
  ])('refuses %d', async (prosumers, code) => {
    await expect(load(prosumers)).rejects.toMatchObject({ code });
  });
});
