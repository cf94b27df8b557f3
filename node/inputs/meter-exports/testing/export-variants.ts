/** Small exports in Europe/Rome, with the summary that follows from their values. */

/** A table with a row every `minutes` from local midnight of a day in January 2025. */
export function table(header: string, values: readonly (string | number)[], minutes = 60, day = 15): string {
  const time = (row: number) => new Date(Date.UTC(2025, 0, day, 0, row * minutes)).toISOString().slice(0, 16);
  return [header, ...values.map((value, row) => `${time(row)},${value}`)].join('\n');
}

const lines = (header: string, items: string, row: (item: string) => string): string =>
  [header, ...items.split(' ').map(row)].join('\n');
const hours = (from: number, count: number) =>
  Array.from({ length: count }, (_, i) => `${from + i}:00`).join(' ');
const datadis = (date: string, times: string) =>
  lines(
    'cups;fecha;hora;consumo_kWh;metodoObtencion;energiaVertida_kWh',
    times,
    (time) => `ES01;${date};${time};0,1;Real;`,
  );
const netzNoe = (times: string) =>
  lines('Messzeitpunkt;Einspeisung (kWh);', times, (time) => `26.10.2025 ${time};0,1;`);
const history = (entity: string, states: string) =>
  lines(
    'entity_id,state,last_changed',
    states,
    (state) => `sensor.${entity},${state.replace('@', ',2025-01-15T')}Z`,
  );
const register = (values: (string | number)[]) => table('time,Meter reading (kWh)', values);

const greenButton = (id: number, flow: number, power: number, uom: number) => `
<entry><link rel="self" href="/MR/${id}"/><link rel="related" href="/RT/${id}"/><content><e:MeterReading/></content></entry>
<entry><link rel="self" href="/RT/${id}"/><content><e:ReadingType><e:flowDirection>${flow}</e:flowDirection>
<e:powerOfTenMultiplier>${power}</e:powerOfTenMultiplier><e:uom>${uom}</e:uom></e:ReadingType></content></entry>
<entry><link rel="self" href="/MR/${id}/IB/1"/><content><e:IntervalBlock><e:IntervalReading><e:timePeriod>
<e:duration>900</e:duration><e:start>1736895600</e:start></e:timePeriod><e:value>2000</e:value>
</e:IntervalReading></e:IntervalBlock></content></entry>`;

const firstStart = '2025-01-14T23:00:00Z';
const ids = (...names: string[]) => names.map((id) => ({ id }));

export const EXPORT_VARIANTS: readonly (readonly [name: string, text: string, summary: object])[] = [
  [
    'five-minute power',
    table('time,Power (W)', [600, 1200, 120], 5),
    { resolutionMinutes: 5, importWh: 160, firstStart },
  ],
  ['fractions of a Wh', table('time,W', [1, 1, 1, 1], 15), { importWh: 1 }],
  ['a signed net flow', table('time,net_kwh', [1, -2, 0.5]), { importWh: 1500, exportWh: 2000 }],
  [
    'negative export',
    table('time,import_kwh,export_kwh', ['1,0', '0,-2']),
    { importWh: 1000, exportWh: 2000 },
  ],
  [
    'load and PV',
    table('time,Home consumption kWh,Roof solar kWh', ['1,0', '1,3']),
    { importWh: 1000, exportWh: 2000, meters: ids('') },
  ],
  ['energy beside power and cost', table('time,kWh,kW,Cost', ['1,4,9', '0.5,2,9'], 15), { importWh: 1500 }],
  ['units in the cells', table('time,value', ['400 Wh', '300 Wh']), { importWh: 700 }],
  [
    'a column per meter',
    table('time,Müller & Söhne import [kWh],=1+1 import [kWh],Total import [kWh]', ['1,2,3', '1,1,2']),
    { importWh: 5000, meters: ids('Müller & Söhne', '=1+1') },
  ],
  [
    'first names that are also terms',
    table('time,Max load,Eva load', ['1,2', '1,1']),
    { importWh: 5000, meters: ids('Max', 'Eva') },
  ],
  [
    'a row per meter',
    lines('meter_id,time,kwh', '0:00 1:00', (time) => `7,2025-01-15 ${time},1\n8,2025-01-15 ${time},2`),
    { importWh: 6000, meters: ids('7', '8') },
  ],
  [
    'a row per OBIS code',
    lines(
      'Zeit;OBIS;Wert;Einheit',
      '0:00 1:00',
      (time) => `15.01.2025 ${time};1.8.0;1;kWh\n15.01.2025 ${time};2.8.0;2;kWh`,
    ),
    { importWh: 2000, exportWh: 4000 },
  ],
  [
    'a row per day',
    `date,${hours(1, 24).replaceAll(' ', ',')}\n2025-01-15${',0.5'.repeat(24)}`,
    { importWh: 12_000, firstStart },
  ],
  [
    'an empty cell',
    table('time,kwh', [1, '', 1]),
    { count: 2, gaps: [{ start: '2025-01-15T00:00:00Z', end: '2025-01-15T01:00:00Z' }] },
  ],
  [
    'a change of resolution',
    lines('time,kW', '0:00 1:00 2:00 3:00 3:15 3:30 3:45', (time) => `2025-01-15 ${time},1`),
    { importWh: 4000, gaps: [] },
  ],
  [
    'jitter and a repeated row',
    lines('time,kWh', '0:00:02 0:15:01 0:15:01 0:29:58', (time) => `2025-01-15 ${time},1`),
    { importWh: 3000, resolutionMinutes: 15, firstStart },
  ],
  [
    'tariff registers',
    table('time,Import T1 kWh,Import T2 kWh,Export T1 kWh', ['900,500,70', '901,500,70', '901,502,70']),
    { importWh: 3000, exportWh: 0, count: 2 },
  ],
  ['a steady large load', table('time,kWh', [100, 101, 100, 102, 101]), { importWh: 504_000 }],
  [
    'a register with a dip',
    register([900, 901, 0, 903, 904, 905]),
    { importWh: 5000, gaps: [{ isTotalKnown: true }] },
  ],
  ['a register that restarts', register([900, 901, 902, 903, 0.5, 1.5]), { importWh: 4500, gaps: [] }],
  [
    'a replaced meter',
    register([900, 901, 902, 903, 400, 401]),
    { importWh: 4000, gaps: [{ isTotalKnown: false }] },
  ],
  [
    'a replaced meter that shows more',
    register([900, 901, 902, 903, 7000, 7001]),
    { importWh: 4000, gaps: [{ isTotalKnown: false }] },
  ],
  [
    'Datadis without 03:00',
    datadis('2025/03/30', `1:00 2:00 ${hours(4, 21)}`),
    { count: 23, gaps: [], firstStart: '2025-03-29T23:00:00Z' },
  ],
  ['Datadis to 23:00', datadis('2025/03/30', hours(1, 23)), { count: 23, gaps: [] }],
  [
    'Datadis with 03:00 twice',
    datadis('2025/10/26', `${hours(1, 3)} ${hours(3, 22)}`),
    { count: 25, gaps: [] },
  ],
  ['Datadis to 25:00', datadis('2025/10/26', hours(1, 25)), { count: 25, gaps: [] }],
  [
    'Netz NÖ with 02:00 twice',
    netzNoe('2:00 2:15 2:30 2:45 2:00 2:15 2:30 2:45 3:00'),
    { exportWh: 900, gaps: [] },
  ],
  [
    'Netz NÖ with 03:00 twice',
    netzNoe('2:00 2:15 2:30 2:45 3:00 2:15 2:30 2:45 3:00'),
    { exportWh: 900, gaps: [] },
  ],
  [
    'Netz NÖ for a member',
    lines(
      'Messzeitpunkt;Verbrauch (kWh);Restnetzbezug (kWh);Eigendeckung (kWh);Ideeller Anteil (kWh);',
      '0:15 0:30',
      (time) => `15.01.2025 ${time};3;2;1;1;`,
    ),
    { importWh: 6000, exportWh: 0, firstStart },
  ],
  [
    'Wiener Netze feed-in',
    lines(
      'Datum;Zeit von;Zeit bis;AT001 - Einspeiser [kWh]',
      '01:45:00;03:00:00 03:00:00;03:15:00',
      (times) => `30.03.2025;${times};1`,
    ),
    { exportWh: 2000, resolutionMinutes: 15, gaps: [] },
  ],
  [
    'Enedis production',
    lines(
      'Identifiant PRM;Grandeur metier;Unite\n00002853473101;Production;W\nHorodate;Valeur',
      '10 20',
      (minute) => `2025-01-15T00:${minute}:00+01:00;600`,
    ),
    { exportWh: 200, importWh: 0, firstStart },
  ],
  [
    'Fluvius without brackets',
    'Van datum;Van tijdstip;Tot datum;Tot tijdstip;EAN;Meter;Register;Volume;Eenheid\n01/02/2025;06:45;01/02/2025;07:00;54;A;Afname Nacht;0,1;kWh\n01/02/2025;07:00;01/02/2025;07:15;54;B;Afname Dag;0,2;kWh',
    { importWh: 300, firstStart: '2025-02-01T05:45:00Z', resolutionMinutes: 15, meters: ids('54') },
  ],
  [
    'ESB in kWh',
    lines(
      'MPRN,Meter Serial Number,Read Value,Read Type,Read Date and End Time',
      '01:00 00:30',
      (time) => `100,0963,0.5,Active Import Interval (kWh),15-01-2025 ${time}`,
    ),
    { importWh: 1000, firstStart },
  ],
  [
    'Octopus with a standing charge',
    'Consumption (kWh), Estimated Cost Inc. Tax (p), Standing Charge Inc. Tax (p), Start, End\n0.1, 3, 1, 2025-01-15T00:00:00Z, 2025-01-15T00:30:00Z',
    { importWh: 100, resolutionMinutes: 30 },
  ],
  [
    'EDA with quality columns and serial dates',
    'MeteringpointID;AT1;MM;TOTAL\nMetercode;Gesamtverbrauch [KWH];;Gesamtverbrauch [KWH]\nSpaltensumme;3;;3\n45672;1;L1;1\n45672.0104;2;L2;2',
    { importWh: 3000, resolutionMinutes: 15, firstStart },
  ],
  [
    'Home Assistant with two tariffs',
    'entity_id,type,unit,2025-01-15T00:00Z,2025-01-15T01:00Z\na,grid_consumption,kWh,1,\nb,grid_consumption,kWh,0.30000000004,2\nc,gas_consumption,kWh,5,5',
    { importWh: 3300, count: 2 },
  ],
  [
    'an idle export sensor',
    `${history('import', '10@00:00 11@01:00')}\n${history('export', '5@00:00')}`,
    { importWh: 1000, exportWh: 0, count: 1 },
  ],
  [
    'an irregular register',
    history('energy', '10@00:03:11 10.2@00:09:40 unavailable@00:12:00 10.9@00:31:07 11@00:47:00'),
    { importWh: 1000, resolutionMinutes: 15 },
  ],
  [
    'power that holds until it changes',
    history('grid_power', '600@00:00 60@00:10 0@02:10 unavailable@03:00'),
    { importWh: 220, count: 12 },
  ],
  [
    'Green Button with export and gas',
    `<feed>${greenButton(1, 1, -1, 72)}${greenButton(10, 19, 0, 72)}${greenButton(3, 1, 0, 169)}</feed>`,
    { importWh: 200, exportWh: 2000, resolutionMinutes: 15, firstStart },
  ],
];
