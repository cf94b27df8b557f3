import { describe, expect, it } from 'vitest';
import type { Core } from '../../../chain/core/node.ts';
import { createTestGenesis, createTestState } from '../../../chain/market/testing/helpers.ts';
import { calendarMs, readingWindow } from '../../../chain/market/windows.ts';
import { NETWORK_OPERATOR } from '../../../chain/protocol/accounts.ts';
import { payloadOf } from '../../../chain/protocol/codec.ts';
import { findPreset } from '../../../chain/protocol/presets/presets.ts';
import type { Genesis, TransactionBody } from '../../../chain/protocol/types.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import type { Metering } from '../metering/metering.ts';
import { FEEDER_METER } from '../metering/metering.ts';
import { createTestReadings } from '../metering/testing/readings.ts';
import { createFeederMeter } from './feeder-meter.ts';

const genesis = { timeMs: 0, params: findPreset('demo')!.params, policy: { tariff: {} } } as Genesis;

function feederOf(roles: NodeConfig['roles'], isMetered = true) {
  const { metering, add } = createTestReadings({ meterId: FEEDER_METER, isFeeder: true });
  const state = createTestState(createTestGenesis());
  const chain = { tip: () => null, execution: () => ({ state }) };
  const reported: TransactionBody[] = [];
  const clockMs = () => readingWindow(genesis, 0).fromMs;
  const meter = createFeederMeter(
    {
      config: { roles } as NodeConfig,
      genesis,
      core: () => ({ clockMs, chain }) as unknown as Core,
      metering: isMetered ? (metering as Metering) : undefined,
    },
    (body) => reported.push(body),
  );
  return { meter, add, reported };
}

describe('the feeder meter', () => {
  it('is reported for the network operator when a step is over', async () => {
    const { add, reported } = feederOf(['network-operator']);
    const atMs = calendarMs(genesis, 1);
    const figures = { importWh: 5400, exportWh: 300, powerW: 0, pvW: null, attested: false };
    add({ meterId: FEEDER_METER, atMs, receivedMs: atMs, ...figures });
    await expect.poll(() => reported.length).toBe(1);
    expect(reported[0]).toMatchObject({ step: 0, account: NETWORK_OPERATOR, sequence: 0 });
    const { importRegisterWh, exportRegisterWh } = payloadOf(reported[0]!, 'reading');
    expect([importRegisterWh, exportRegisterWh]).toEqual([5400, 300]);
  });

  it('is not read by other nodes, or without metering', () => {
    expect(feederOf(['prosumer', 'regulator']).meter).toBeNull();
    expect(feederOf(['network-operator'], false).meter).toBeNull();
  });
});
