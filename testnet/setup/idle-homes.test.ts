import { expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { withOwnMeters } from '../launcher/own-meters.ts';
import { buildNodeConfig } from './folders.ts';

it('steers only a real battery in a testnet without agents', () => {
  const demo = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 20_000 });
  const manifest = withOwnMeters(demo, ['n03=tasmota:kitchen']);
  const readHousehold = (agents, index) =>
    buildNodeConfig({ ...manifest, agents }, manifest.nodes[index], []).household;

  expect(readHousehold(false, 1)).toMatchObject({ trading: false, batteryTrading: false });
  expect(readHousehold(false, 2)).toMatchObject({ trading: false, batteryTrading: true });
  expect(readHousehold(undefined, 1)).toMatchObject({ batteryTrading: true });
});
