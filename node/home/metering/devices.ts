/** Built-in mappings: the topic, JSON path and unit of each value that a kind of device publishes. */

import type { PAYLOAD_MAPS } from '../../platform/util/payload-maps.ts';

export type PayloadMap = (typeof PAYLOAD_MAPS)[number];

/** Keys joined by dots, or a list of keys. `*` matches any key; the empty path is the payload itself. */
export type JsonPath = string | readonly string[];

/** One value of a device. Fields of one quantity are added up, and so are the elements of a list. */
export interface Field {
  /** `gross` is a register that counts both directions: import is `gross` minus `export`. */
  readonly quantity: 'import' | 'export' | 'gross' | 'power' | 'export-power';
  /** `{device}` stands for the device name. */
  readonly topic: string;
  readonly path: JsonPath;
  readonly unit: 'Wh' | 'kWh' | 'MWh' | 'W' | 'kW';
  /** Tried in order when `path` is absent. */
  readonly otherPaths?: readonly JsonPath[];
  /** Names the counter when several topics carry the same one; default: topic and path. */
  readonly channel?: string;
  /** The device's measuring input, from 0; see `isCounted`. */
  readonly input?: number;
  readonly wiring?: Wiring;
  /** Paths of totals on the same topic that include this value; it is unused once the device has filled one in. */
  readonly partOf?: readonly string[];
  /** An unsigned power is negative while this path has this value. */
  readonly negativeIf?: readonly [path: string, value: string];
}

/** `circuit`: the inputs are independent. `phases`: each phase counts its own import and export. */
export type Wiring = 'circuit' | 'phases';

export interface Mapping {
  readonly fields: readonly Field[];
  /** Time of measurement: Unix seconds or ISO 8601. */
  readonly timePath?: JsonPath;
  /** Subscriptions, when wider than the fields' topics; `+` may only be the last level. */
  readonly filters?: readonly string[];
  /** Default device name; otherwise the meter id. */
  readonly device?: string;
  /** Any of these paths marks a device that counts three phases separately. */
  readonly phasePaths?: readonly string[];
  /** Lists hold one value per input: three are phases, any other number are circuits. */
  readonly listsInputs?: boolean;
}

type Row = readonly [Field['quantity'], Field['unit'], path: string, ...otherPaths: string[]];

function onTopic(topic: string, rows: readonly Row[]): Field[] {
  return rows.map(([quantity, unit, path, ...otherPaths]) => ({ quantity, topic, unit, path, otherPaths }));
}

const INPUTS = [0, 1, 2];

function shellyEmeter(input: number): Field[] {
  const topic = `shellies/{device}/emeter/${input}`;
  return [
    { quantity: 'power', topic: `${topic}/power`, path: '', unit: 'W', input },
    { quantity: 'import', topic: `${topic}/total`, path: '', unit: 'Wh', input },
    { quantity: 'export', topic: `${topic}/total_returned`, path: '', unit: 'Wh', input },
  ];
}

/** A component appears both on its status topic and in RPC notifications. */
function shellyComponent(type: string, input: number, rows: readonly Row[], wiring?: Wiring): Field[] {
  const name = `${type}:${input}`;
  return rows.flatMap(([quantity, unit, path]) => {
    const common = { quantity, unit, input, channel: `${name}.${path}`, ...(wiring && { wiring }) };
    return [
      { ...common, topic: `{device}/status/${name}`, path },
      { ...common, topic: '{device}/events/rpc', path: `params.${name}.${path}` },
    ];
  });
}

const SHELLY_RELAY: readonly Row[] = [
  ['gross', 'Wh', 'aenergy.total'],
  ['export', 'Wh', 'ret_aenergy.total'],
  ['power', 'W', 'apower'],
];

const ZIGBEE = 'zigbee2mqtt/{device}';

/** Clamps A to C of a meter without totals, such as the PJ-1203A. */
function zigbeeClamp(letter: string, input: number): Field[] {
  const common = { topic: ZIGBEE, input, wiring: 'circuit', partOf: ['energy'] } as const;
  return [
    { ...common, quantity: 'import', unit: 'kWh', path: `energy_${letter}` },
    { ...common, quantity: 'export', unit: 'kWh', path: `energy_produced_${letter}` },
    {
      ...common,
      quantity: 'power',
      unit: 'W',
      path: `power_${letter}`,
      partOf: ['energy', 'power'],
      negativeIf: [`energy_flow_${letter}`, 'producing'],
    },
  ];
}

function zigbeePhase(letter: string): Field[] {
  const common = { topic: ZIGBEE, unit: 'kWh', wiring: 'phases' } as const;
  return [
    { ...common, quantity: 'import', path: `energy_phase_${letter}`, partOf: ['energy'] },
    { ...common, quantity: 'export', path: `produced_energy_phase_${letter}`, partOf: ['produced_energy'] },
  ];
}

/** Readers of the utility's meter have a register for each tariff period, a Linky up to ten, under either name. */
const ZIGBEE_TIERS = Array.from({ length: 10 }, (_, i): Field[] => {
  const defineTier = (quantity: Field['quantity'], direction: string, total: string): Field => ({
    quantity,
    topic: ZIGBEE,
    unit: 'kWh',
    path: `current_tier${i + 1}_summ_${direction}`,
    otherPaths: [`${total}_tier_${i + 1}`],
    partOf: [total],
  });
  return [defineTier('import', 'delivered', 'energy'), defineTier('export', 'received', 'produced_energy')];
}).flat();

export const DEVICES: Readonly<Record<Exclude<PayloadMap, 'wattmesh' | 'custom'>, Mapping>> = {
  tasmota: {
    timePath: 'Time',
    listsInputs: true,
    // The script of an SML reading head chooses the name of its object. Beside `ImportActive`, `Total` may include export.
    fields: onTopic('tele/{device}/SENSOR', [
      ['import', 'kWh', '*.ImportActive', 'ENERGY.Total', '*.Total_in', '*.total_in', '*.E_in'],
      ['export', 'kWh', '*.ExportActive', '*.Total_out', '*.total_out', '*.E_out'],
      ['power', 'W', 'ENERGY.Power', '*.Power_curr', '*.Power_cur'],
    ]),
  },
  'shelly-gen1': { fields: INPUTS.flatMap(shellyEmeter) },
  'shelly-gen2': {
    timePath: 'params.ts',
    filters: ['{device}/events/rpc', '{device}/status/+'],
    fields: [
      ...shellyComponent('em', 0, [['power', 'W', 'total_act_power']]),
      ...shellyComponent(
        'emdata',
        0,
        [
          ['import', 'Wh', 'total_act'],
          ['export', 'Wh', 'total_act_ret'],
        ],
        'phases',
      ),
      ...INPUTS.flatMap((input) => [
        ...shellyComponent('em1', input, [['power', 'W', 'act_power']], 'circuit'),
        ...shellyComponent(
          'em1data',
          input,
          [
            ['import', 'Wh', 'total_act_energy'],
            ['export', 'Wh', 'total_act_ret_energy'],
          ],
          'circuit',
        ),
      ]),
      ...shellyComponent('pm1', 0, SHELLY_RELAY),
      ...shellyComponent('switch', 0, SHELLY_RELAY),
    ],
  },
  dsmr: {
    device: 'dsmr/json',
    timePath: 'timestamp',
    fields: onTopic('{device}', [
      ['import', 'kWh', 'electricity_delivered_1'],
      ['import', 'kWh', 'electricity_delivered_2'],
      ['export', 'kWh', 'electricity_returned_1'],
      ['export', 'kWh', 'electricity_returned_2'],
      ['power', 'kW', 'electricity_currently_delivered'],
      ['export-power', 'kW', 'electricity_currently_returned'],
    ]),
  },
  zigbee2mqtt: {
    phasePaths: ['energy_c', 'power_c', 'energy_phase_c', 'power_phase_c'],
    fields: [
      ...onTopic(ZIGBEE, [
        ['import', 'kWh', 'energy', 'current_summ_delivered'],
        ['export', 'kWh', 'produced_energy', 'energy_produced', 'reverse_energy', 'current_summ_received'],
        ['power', 'W', 'power'],
      ]),
      ...['a', 'b', 'c'].flatMap(zigbeeClamp),
      ...['a', 'b', 'c'].flatMap(zigbeePhase),
      ...ZIGBEE_TIERS,
    ],
  },
  esphome: {
    fields: [
      { quantity: 'import', topic: '{device}/sensor/total_energy/state', path: '', unit: 'kWh' },
      { quantity: 'export', topic: '{device}/sensor/total_exported_energy/state', path: '', unit: 'kWh' },
      { quantity: 'power', topic: '{device}/sensor/power/state', path: '', unit: 'W' },
    ],
  },
  ams: {
    fields: onTopic('{device}', [
      ['import', 'kWh', 'data.tPI', 'tPI'],
      ['export', 'kWh', 'data.tPO', 'tPO'],
      ['power', 'W', 'data.P', 'P'],
      ['export-power', 'W', 'data.PO', 'PO'],
    ]),
  },
};
