/** From a meter's messages, through the store and the node's answer, to the power that `meters list` prints. */
import { beforeEach, expect, it } from 'vitest';
import { describeMeterReading } from '../../../daemon/api/meters.ts';
import { meterReading } from '../../../daemon/rpc/schema/meters.ts';
import { gatewayOf, openStore, sourceOf, T0, withFolder } from '../../../home/metering/testing/helpers.ts';
import { ask, readExample } from '../../testing/fake-node.ts';
import { enterSandbox } from '../../testing/sandbox.ts';

beforeEach(enterSandbox);

/** Returns the newest reading as a restarted node serves it. */
async function publish(map, messages) {
  let latest = null;
  await withFolder(async (dir) => {
    const store = await openStore(dir);
    let nowMs = T0;
    const gateway = gatewayOf(store, { meters: [sourceOf({ map })], nowMs: () => nowMs });
    for (const [topic, json] of messages) {
      nowMs += 60_000;
      await gateway.receive({ topic, payload: Buffer.from(JSON.stringify(json)) });
    }
    await store.close();

    const reopened = await openStore(dir);
    latest = meterReading().parse(describeMeterReading(reopened.latest('m1')));
    await reopened.close();
  });
  return latest;
}

const native = (importWh, more = {}) => ['energy/meters/m1', { meterId: 'm1', importWh, ...more }];
const tasmota = (ENERGY) => ['tele/m1/SENSOR', { ENERGY }];

it.each([
  ['is never sent', 'wattmesh', [native(10)], null],
  ['is sent as 0', 'wattmesh', [native(10, { powerW: 0 })], 0],
  ['is no longer sent', 'wattmesh', [native(10, { powerW: 250 }), native(14)], null],
  ['a device never sends', 'tasmota', [tasmota({ Total: 1 })], null],
  ['a device sends apart', 'tasmota', [tasmota({ Power: 250 }), tasmota({ Total: 1 })], 250],
])('shows power that %s', async (_, map, messages, powerW) => {
  const latest = await publish(map, messages);
  expect(latest.powerW).toBe(powerW);

  const [meter] = readExample('meters_list').meters;
  const { lines } = await ask('meters list', { meters_list: { meters: [{ ...meter, latest }] } });
  expect(lines.at(-1).split(' ').at(-3)).toBe(String(powerW ?? '-'));
});
