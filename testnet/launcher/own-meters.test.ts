import { describe, expect, it } from 'vitest';
import { createManifest } from '../../node/inputs/community/manifest.ts';
import { buildNodeConfig } from '../setup/folders.ts';
import { withOwnMeters } from './own-meters.ts';

const demo = createManifest({ preset: 'demo', seed: '42', timeMs: 0, portBase: 20_000 });

describe('testnet up --meter', () => {
  it('configures the device on the named node only', () => {
    const manifest = withOwnMeters(demo, ['n03=tasmota:kitchen']);
    const meters = manifest.nodes.flatMap((node) => buildNodeConfig(manifest, node, []).metering!.meters);
    expect(meters).toMatchObject([{ id: 'p-0002', payload: 'tasmota', device: 'kitchen' }]);
  });

  it.each([
    [['n03'], 'expected NODE=PAYLOAD'],
    [['n13=tasmota'], 'unknown member node n13'],
    [['n03=toaster'], 'payload'],
    [['n03=tasmota:#'], 'device'],
    [['n03=tasmota', 'n03=dsmr'], 'already has a meter'],
  ])('rejects %j', (options, cause) => {
    expect(() => withOwnMeters(demo, options)).toThrow(cause);
  });
});
