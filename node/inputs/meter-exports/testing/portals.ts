/** One invented day of a home with PV, as different portals write it, with the summary that follows from its values. */

/** Wh in each hour of 15 January 2025. */
const LOAD = [
  210, 190, 180, 220, 200, 260, 480, 730, 520, 340, 310, 450, 620, 380, 290, 330, 470, 810, 940, 860, 700,
  540, 360, 250,
];
const PV = [0, 0, 0, 0, 0, 0, 0, 0, 150, 900, 1700, 2300, 2600, 2200, 1500, 800, 100, 0, 0, 0, 0, 0, 0, 0];

interface Hour {
  readonly hour: number;
  readonly load: number;
  readonly pv: number;
  readonly drawn: number;
  readonly fed: number;
  readonly start: string;
  readonly end: string;
}

const clock = (hour: number) => new Date(Date.UTC(2025, 0, 15, hour)).toISOString().slice(0, 16);
export const HOURS: readonly Hour[] = LOAD.map((load, hour) => {
  const pv = PV[hour]!;
  return {
    hour,
    load,
    pv,
    drawn: Math.max(0, load - pv),
    fed: Math.max(0, pv - load),
    start: clock(hour),
    end: clock(hour + 1),
  };
});

/** `row` gives the cells of an hour; `\n` in a cell starts another row. */
export const dayTable = (header: string, row: (hour: Hour) => (string | number)[], hours = HOURS): string =>
  [header, ...hours.map((hour) => row(hour).join(','))].join('\n');

const sumOf = (key: 'load' | 'drawn' | 'fed', before = 24) =>
  HOURS.slice(0, before).reduce((wh, hour) => wh + hour[key], 0);
const firstStart = '2025-01-14T23:00:00Z';
const one = (importWh: number, exportWh: number) => ({
  firstStart,
  count: 24,
  importWh,
  exportWh,
  meters: [{}],
});
export const BOTH = one(sumOf('drawn'), sumOf('fed'));
export const LOAD_ONLY = one(sumOf('load'), 0);
export const FEED_ONLY = one(0, sumOf('fed'));
const byTariff = ({ hour, load }: Hour) => (hour >= 6 && hour < 22 ? [load, 0] : [0, load]);

const nem12Day = (key: 'drawn' | 'fed', quality: string, updated: string) =>
  `300,20250115,${HOURS.map((hour) => hour[key]).join()},${quality},,,${updated},`;

export const NEM12 = [
  '100,NEM12,202501170900,MDP,RETAILER',
  '200,4000000001,E1B1Q1,E1,E1,N1,1,Wh,60,',
  nem12Day('fed', 'S14', '20250116000000'),
  nem12Day('drawn', 'V', '20250117000000'),
  '400,1,1,N,,',
  '400,2,3,S14,0,',
  '400,4,24,A,,',
  '200,4000000001,E1B1Q1,B1,B1,N1,1,WH,60,',
  nem12Day('fed', 'A', ''),
  '200,4000000001,E1B1Q1,Q1,Q1,N1,1,varh,60,',
  nem12Day('drawn', 'A', ''),
  '900',
].join('\n');

const sdatBlock = (point: string, product: string, volumes: readonly number[]) => `<MeteringData>
<Interval><StartDateTime>${firstStart}</StartDateTime><EndDateTime>2025-01-14T23:30:00Z</EndDateTime></Interval>
<Resolution><Resolution>15</Resolution><Unit>MIN</Unit></Resolution>
<${point}MeteringPoint><VSENationalID>CH1</VSENationalID></${point}MeteringPoint>
<Product><ID>${product}</ID><MeasureUnit>KWH</MeasureUnit></Product>
${volumes.map((kwh, i) => `<Observation><Position><Sequence>${i + 1}</Sequence></Position><Volume>${kwh}</Volume></Observation>`).join('')}
</MeteringData>`;

export const SDAT = `<ValidatedMeteredData_12>${[
  sdatBlock('Consumption', '8716867000030', [1.25, 2]),
  sdatBlock('Consumption', '8716867000047', [7, 7]),
  sdatBlock('Production', '8716867000030', [0.5, 0]),
].join('')}</ValidatedMeteredData_12>`;

/** Headings such as `Aaa` stand for a language that the reader does not know. */
export const PORTALS: readonly (readonly [name: string, text: string, summary: object])[] = [
  [
    'unknown words for import and export',
    dayTable('t,Aaa Wh,Bbb Wh', (h) => [h.start, h.fed, h.drawn]),
    BOTH,
  ],
  ['an unknown word for export', dayTable('t,Import Wh,Bbb Wh', (h) => [h.start, h.drawn, h.fed]), BOTH],
  [
    'unknown row labels',
    dayTable('t,Kind,Wh', (h) => [h.end, 'Aaa', `${h.drawn}\n${h.end}`, 'Bbb', h.fed]),
    BOTH,
  ],
  ['one series that follows the sun', dayTable('t,Wh', (h) => [h.start, h.fed]), FEED_ONLY],
  [
    'a shop that is closed at night',
    dayTable('t,Wh', (h) => [h.start, h.hour > 8 && h.hour < 17 ? 500 : 0]),
    one(4000, 0),
  ],
  [
    'a direction in the title',
    dayTable('Energierichtung,Einspeisung\nt,Wh,Status', (h) => [h.start, h.load, 'ok']),
    one(0, sumOf('load')),
  ],
  [
    'a sensor beside a meter',
    dayTable('t,Verbrauch,Aaa', (h) => [h.start, h.load / 1000, 5 + h.hour / 10]),
    LOAD_ONLY,
  ],
  [
    'a rare label',
    dayTable('t,Kind,Wh', (h) => [h.start, h.hour === 0 ? 'Import corrected' : 'Import', h.load]),
    LOAD_ONLY,
  ],
  [
    'tariff rows, of which one has 24:00',
    dayTable('Date,Time,Kind,Wh', (h) => [
      '2025-01-15',
      `${h.hour + 1}:00`,
      h.hour < 12 ? 'Import T1' : 'Import T2',
      h.load,
    ]),
    LOAD_ONLY,
  ],
  ['unknown tariffs', dayTable('t,Import Aaa Wh,Import Bbb Wh', (h) => [h.start, ...byTariff(h)]), LOAD_ONLY],
  [
    'tariffs and their sum',
    dayTable('t,Verbrauch Einheitstarif Wh,Verbrauch HT Wh,Verbrauch NT Wh', (h) => [
      h.start,
      h.load,
      ...byTariff(h),
    ]),
    LOAD_ONLY,
  ],
  [
    'a heat pump beside the home',
    dayTable('t,Home consumption Wh,Heat pump consumption Wh', (h) => [h.start, h.load, 100]),
    LOAD_ONLY,
  ],
  [
    'phases in brackets',
    dayTable(
      't,Active energy Wh (A),Returned energy Wh (A),Active energy Wh (B),Returned energy Wh (B)',
      (h) => [h.start, h.drawn - h.drawn / 10, h.fed / 2, h.drawn / 10, h.fed / 2],
    ),
    BOTH,
  ],
  [
    'consumption and production at the grid',
    dayTable('t,Consumption Wh,Generation Wh,Net Wh', (h) => [
      h.start,
      h.drawn + 1,
      h.fed,
      h.drawn + 1 - h.fed,
    ]),
    one(sumOf('drawn') + 24, sumOf('fed')),
  ],
  ['a net flow with export positive', dayTable('t,Grid W', (h) => [h.start, h.fed - h.drawn]), BOTH],
  [
    'SolarEdge',
    dayTable(
      'Time,Consumption (Wh),Export (Wh),Import (Wh),Self Consumption (Wh),System Production (Wh)',
      (h) => [h.start, h.load, h.fed, h.drawn, h.pv - h.fed, h.pv],
    ),
    BOTH,
  ],
  [
    'FusionSolar',
    dayTable(
      'Statistical Period,Theoretical Yield (Wh),PV Yield (Wh),Inverter Yield (Wh),Export (Wh),Import (Wh)',
      (h) => [h.start, h.pv * 2, h.pv + 5, h.pv, h.fed, h.drawn],
    ),
    BOTH,
  ],
  [
    'Tesla',
    dayTable('Date time,Home (W),Solar (W),Powerwall (W),Grid (W)', (h) => [
      h.start,
      h.load,
      h.pv,
      0,
      h.drawn - h.fed,
    ]),
    BOTH,
  ],
  [
    'load, PV and export',
    dayTable('t,Consumption Wh,Production Wh,Export Wh', (h) => [h.start, h.load, h.pv, h.fed]),
    BOTH,
  ],
  [
    'a yield of the day',
    dayTable('t,Daily yield Wh', (h) => [h.start, sumOf('fed', h.hour)]),
    { importWh: 0, exportWh: sumOf('fed') },
  ],
  [
    'Sungrow',
    dayTable('Zeit,PV-Ertrag(W),Netz(W),Batterie(W),Gesamtverbrauch(W)', (h) => [
      h.start,
      h.pv,
      h.drawn - h.fed,
      0,
      h.load,
    ]),
    BOTH,
  ],
  [
    'SolarEdge in German',
    dayTable('Time,Energie (Wh),ZählerBezugs-Zähler E (Wh),ZählerEinspeise-Zähler E (Wh)', (h) => [
      h.start,
      h.pv,
      h.drawn,
      h.fed,
    ]),
    BOTH,
  ],
  [
    'SENEC',
    dayTable(
      'Uhrzeit,Netzbezug [kWh],Netzeinspeisung [kWh],Akkubeladung [kWh]',
      (h) => [`2025-01-15 00:${5 * h.hour + 10}`, 6, 0, 0],
      HOURS.slice(0, 4),
    ),
    { importWh: 2000 },
  ],
  [
    'E-REDES with measured and billed flows',
    dayTable('Data,Hora,Consumo medido na IC (kW),Consumo registado (kW),Injeção registada (kW)', (h) => [
      ...h.end.split('T'),
      9,
      h.drawn / 1000,
      h.fed / 1000,
    ]),
    BOTH,
  ],
  [
    'Netz OÖ feed-in with a battery',
    dayTable('Datum,kWh,kW', (h) => [h.start, (h.fed + 12) / 1000, (h.fed + 12) / 1000]),
    one(0, sumOf('fed') + 288),
  ],
  [
    'Elhub',
    dayTable('Målepunkt,Fra,Til,Målenavn,Volum', (h) => [
      '707000000000000001',
      h.start,
      h.end,
      'KWH 60 Forbruk',
      `${h.load / 1000}\n707000000000000001`,
      h.start,
      h.end,
      'KWH 60 Produksjon',
      h.fed / 1000,
    ]),
    one(sumOf('load'), sumOf('fed')),
  ],
  [
    'Smart Meter Texas',
    dayTable(
      'ESIID,USAGE_DATE,REVISION_DATE,USAGE_START_TIME,USAGE_END_TIME,USAGE_KWH,CONSUMPTION_SURPLUSGENERATION',
      (h) => {
        const key = `'10000000000000001,01/15/2025,01/16/2025 07:${10 + h.hour}:00,${h.start.slice(11)},${h.end.slice(11)}`;
        return [key, h.drawn / 1000, `Consumption\n${key}`, h.fed / 1000, 'Surplus Generation'];
      },
    ),
    BOTH,
  ],
  [
    'routes',
    dayTable('t,Grid to battery Wh,Grid to consumers Wh,PV to grid Wh,PV to consumers Wh', (h) => [
      h.start,
      h.drawn / 10,
      h.drawn * 0.9,
      h.fed,
      h.pv - h.fed,
    ]),
    BOTH,
  ],
  [
    'an end column in another language',
    dayTable('Aaa,Bbb,Wh', (h) => [h.start, h.end, h.load], HOURS.slice(5, 20)),
    { count: 15, firstStart: '2025-01-15T04:00:00Z' },
  ],
  [
    'days that end with 00:00 of the same date',
    dayTable('Date,Time,Wh', (h) => ['2025-01-15', h.end.slice(11), h.load]),
    LOAD_ONLY,
  ],
  [
    'ends that a register proves',
    dayTable(
      't,Aaa kWh,Verbrauch kWh',
      (h) => [h.end, 900 + sumOf('load', h.hour + 1) / 1000, h.load / 1000],
      HOURS.slice(3, 20),
    ),
    { count: 17, firstStart: '2025-01-15T02:00:00Z' },
  ],
  ['serial dates', dayTable('t,Wh', (h) => [(45_672 + h.hour / 24).toFixed(5), h.load]), LOAD_ONLY],
  [
    'serial dates among text',
    dayTable('t,Wh', (h) => [h.hour < 10 ? h.start : 45_672 + h.hour / 24, h.load]),
    LOAD_ONLY,
  ],
  [
    'a day of another zone in UTC',
    [
      't,Wh',
      ...Array.from(
        { length: 48 },
        (_, i) => `${new Date(Date.UTC(2025, 0, 15, 5, 30 + 30 * i)).toISOString()},5`,
      ),
    ].join('\n'),
    { firstStart: '2025-01-15T05:00:00Z' },
  ],
  [
    'an inverter that writes no rows at night',
    dayTable(
      'Start,Wh',
      (h) => [h.start, `${h.pv}\n${h.start.replace('-15', '-16')}`, h.pv],
      HOURS.slice(8, 17),
    ),
    { importWh: 0, exportWh: 24_500 },
  ],
  [
    'serial dates and times',
    dayTable('Date,Time,Wh', (h) => [45_672, (h.hour / 24).toFixed(6), h.load]),
    LOAD_ONLY,
  ],
  [
    'NEM12 with a day sent again and a null interval',
    NEM12,
    { ...BOTH, firstStart: '2025-01-14T14:00:00Z', importWh: sumOf('drawn') - LOAD[0]! },
  ],
  ['SDAT with reactive energy', SDAT, { firstStart, importWh: 3250, exportWh: 500, meters: [{ id: 'CH1' }] }],
];

const msconsItem = (obis: string, quantities: readonly string[]) => [
  'LIN+1',
  `PIA+5+${obis}:SRW`,
  ...quantities.flatMap((quantity, hour) => [
    `QTY+${quantity}`,
    `DTM+163:202501150${hour}00?+01:303`,
    `DTM+164:202501150${hour + 1}00?+01:303`,
  ]),
];

/** 3,250 Wh in, with a gap, and 500 Wh out; then reactive energy and gas. */
export const MSCONS = [
  'UNA:+,? ',
  'UNB+UNOC:3+1:500+2:500+250116:0900+R1++TL',
  'UNH+1+MSCONS:D:04B:UN:2.4c',
  'BGM+7+M1+9',
  'DTM+137:202501160900?+00:303',
  'LOC+172+59999999991',
  ...msconsItem('1-1?:1.29.0', ['220:1,250', '20:9', '67:2']),
  ...msconsItem('1-1?:2.29.0', ['220:0,5:KWH']),
  ...msconsItem('1-1?:3.29.0', ['220:7']),
  ...msconsItem('7-1?:1.29.0', ['220:7']),
  'UNT+31+1',
  "UNZ+1+R1'",
].join("'");
