import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decimalText, discoveryMessages, figuresMessage } from './home-assistant.ts';

describe('Home Assistant', () => {
  const messages = discoveryMessages('p-0003', { prefix: 'homeassistant', version: '0.1.0' });
  const configs = messages.map(({ payload }) => JSON.parse(payload));

  it('discovers a sensor for each figure', () => {
    expect(messages.map(({ topic }) => topic)).toEqual(
      ['power', 'import', 'export', 'price', 'balance'].map(
        (id) => `homeassistant/sensor/wattmesh_p-0003/${id}/config`,
      ),
    );
    expect(new Set(configs.map(({ unique_id: id }) => id)).size).toBe(5);
    for (const config of configs) {
      expect(config).toMatchObject({
        state_topic: 'wattmesh/p-0003/figures',
        availability_topic: 'wattmesh/p-0003/availability',
        device: { identifiers: ['wattmesh_p-0003'] },
      });
    }
    expect(configs[1]).toMatchObject({
      device_class: 'energy',
      state_class: 'total_increasing',
      unit_of_measurement: 'kWh',
      value_template: '{{ value_json.import }}',
    });
  });

  it('finds every figure in the combined message', () => {
    const { topic, payload } = figuresMessage('p-0003', {
      powerW: -120,
      importWh: 1_843_021,
      exportWh: 4,
      priceMicroEurPerKwh: 143_250,
      balanceNanoEur: -1_500_000_000n,
    });
    expect(topic).toBe('wattmesh/p-0003/figures');
    const values = JSON.parse(payload);
    expect(values).toEqual({
      power: -120,
      import: '1843.021',
      export: '0.004',
      price: '0.143250',
      balance: '-1.500000000',
    });
    for (const { value_template: template } of configs) {
      expect(Object.keys(values)).toContain(/value_json\.(\w+)/.exec(template)![1]);
    }
    const unknown = {
      powerW: null,
      importWh: null,
      exportWh: null,
      priceMicroEurPerKwh: null,
      balanceNanoEur: null,
    };
    expect(Object.values(JSON.parse(figuresMessage('x', unknown).payload))).toEqual(Array(5).fill(null));
  });

  it('gets exact decimals', async () => {
    expect([decimalText(0, 3), decimalText(-1, 3), decimalText(12, 0), decimalText(-12, 0)]).toEqual([
      '0.000',
      '-0.001',
      '12',
      '-12',
    ]);
    await fc.assert(
      fc.property(
        fc.bigInt({ min: -(10n ** 24n), max: 10n ** 24n }),
        fc.nat({ max: 12 }),
        (value, places) => {
          expect(BigInt(decimalText(value, places).replace('.', ''))).toBe(value);
        },
      ),
    );
  });
});
