/** An invented community file with a mark in every private field. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** In no testnet file. */
export const SECRET_MARKS =
  /SECRET|AT611904300234573201|1999-0|"(language|vatPercent|openingBalance|period)":|\b(7\.7731|48\.123456)\b/i;
/** A name, an own tariff and a measured step. */
export const TOKEN_MARKS = [/Guarded/, /\b(0\.4173|417300)\b/, /1777,1777/];

const data = { file: 'SECRET.csv' };
const iban = 'AT611904300234573201';

export const PRIVATE_MEMBER_FIELDS = {
  number: 'SECRET-number',
  bus: 'SECRET bus',
  load: data,
  import: data,
  export: data,
  account: 'SECRET account',
  meter: 'SECRET1',
  meterDates: [{ meter: 'SECRET1', from: '1999-01-01' }],
  joined: '1999-01-01',
  left: '1999-09-01',
  company: 'SECRET Ltd',
  address: 'SECRET Lane',
  email: 'SECRET@example.org',
  language: 'de',
  iban,
  bic: 'SECRETWW',
  accountHolder: 'SECRET holder',
  accountAddress: { street: 'SECRET', postCode: 'SECRET', town: 'SECRET', country: 'CH' },
  mandate: { id: 'SECRET-1', signed: '1999-01-01' },
  vatId: 'SECRET',
  vatPercent: 7.7,
  changes: [{ from: '1999-02-01', vatPercent: 7.7 }],
  charges: [{ month: '1999-03', text: 'SECRET', amount: 5 }],
  openingBalance: 77.31,
};

export const PRIVATE_FILE_FIELDS = {
  $schema: 'SECRET.json',
  description: 'SECRET',
  period: { from: '2026-06-01', to: '2026-06-02' },
  feeder: {
    lines: [
      {
        from: 'transformer',
        to: 'SECRET bus',
        metres: 50,
        ohmPerKm: 0.4,
        reactanceOhmPerKm: 0.08,
        maxAmperes: 100,
      },
    ],
  },
  weather: { file: 'SECRET-weather.json' },
  billing: { issuer: { address: 'SECRET', iban }, smtp: { host: 'SECRET.example', user: 'SECRET' } },
  fileChoices: [{ layout: 'SECRET', stamp: 'end' }],
  meterChoices: [{ meter: 'SECRET', direction: 'export' }],
  meterDirections: [{ export: ['SECRET'], import: ['SECRET'] }],
  bankChoices: [{ layout: 'SECRET' }],
  variants: [{ name: 'SECRET', addMembers: [{ name: 'SECRET newcomer', iban }] }],
  planning: { discountPercent: 7.7731 },
};

/** Returns the path of the community file. */
export function writeMarkedCommunity(dir: string): string {
  const hours = Array.from({ length: 49 }, (_, hour) => new Date(Date.UTC(2026, 5, 1, hour)).toISOString());
  writeFileSync(join(dir, data.file), `Start;Energy (Wh)\n${hours.map((time) => `${time};1777\n`).join('')}`);

  const hourly = {
    time: hours.map((time) => time.slice(0, 16)),
    temperature_2m: hours.map(() => 15),
    cloud_cover: hours.map(() => 50),
    shortwave_radiation: hours.map(() => 0),
  };
  writeFileSync(
    join(dir, PRIVATE_FILE_FIELDS.weather.file),
    JSON.stringify({ latitude: 48.1, longitude: 0, utc_offset_seconds: 0, hourly }),
  );

  const { load, export: exported, ...billed } = PRIVATE_MEMBER_FIELDS;
  const location = { latitude: 48.123456, longitude: 0 };
  const members = [
    {
      name: 'Guarded 1',
      ...billed,
      location,
      tariff: { buyPerKwh: 0.4173, feedInPerKwh: 0.05 },
      battery: { kwh: 5, initialKwh: 2 },
    },
    { name: 'Guarded 2', load, pv: { ...data, kwp: 3 }, creditLimit: 500, neighbourhood: 'North' },
    { name: 'Guarded 3', export: exported, pv: data },
  ].map((member) => ({ ...member, bus: PRIVATE_MEMBER_FIELDS.bus }));
  const terms = {
    name: 'Test Lane',
    timeZone: 'UTC',
    location,
    grant: 10,
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.06 },
  };

  const path = join(dir, 'community.json5');
  writeFileSync(path, JSON.stringify({ ...terms, ...PRIVATE_FILE_FIELDS, members }));
  return path;
}
