import { expect, it } from 'vitest';
import { requirePreset } from '../../node/inputs/community/configured.ts';
import { createManifest, lightOf } from '../../node/inputs/community/manifest.ts';
import { studyTestnet } from './study.ts';

/** The flows of a testnet's first step, without its policy. */
async function flowsOf(preset: string, asked: { prosumers?: number; nodesPerProcess?: number }) {
  const light = lightOf({ preset: requirePreset(preset), config: null }, asked);
  const manifest = createManifest({ preset, seed: '42', timeMs: 0, portBase: 1, light });
  const options = { ...asked, preset, steps: 1 } as Parameters<typeof studyTestnet>[1];
  return (await (await studyTestnet(manifest, options, new AbortController().signal)).measureEffect())!
    .withoutPolicy;
}

it("studies the demo's twelve homes, also as ten miners and two light nodes", async () => {
  expect(await flowsOf('demo', { prosumers: 2 })).toEqual(await flowsOf('demo', {}));
});

it("counts the miners' homes beside the light nodes of turin-100", async () => {
  // At midnight, 110 homes import more than the first 100 of them.
  const [all, hundred] = [await flowsOf('turin-100', {}), await flowsOf('turin-100', { prosumers: 90 })];
  expect(all.gridImportWh).toBeGreaterThan(hundred.gridImportWh);
});
