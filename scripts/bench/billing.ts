/** Closing a month of 200 members at 15-minute steps, PDFs included, compared with parsing its input files. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ProfileReader } from '../../node/inputs/meter-exports/reader.ts';
import { formatIsoTime } from '../../node/platform/time/local-time.ts';
import { assert } from '../../node/platform/util/errors.ts';
import { QUARTER_MS } from '../../node/platform/util/time.ts';
import { type Benchmark, compare, cpuTimeMs, withScratch } from './interface.ts';
import { usageOf } from './usage.ts';

const MEMBERS = 200;
const STEPS = 31 * 96;
const TIME_ZONE = 'Europe/Vienna';

/** Every fourth member also exports energy. */
function download(member: number): string {
  const hasRoof = member % 4 === 0;
  const rows = Array.from({ length: STEPS }, (_, step) => {
    const time = formatIsoTime(Date.UTC(2025, 4, 1) + step * QUARTER_MS, 'UTC');
    const noise = Math.abs(Math.sin(step * 12.9898 + member * 78.233) * 43_758.5453) % 1;
    const sun = Math.max(0, Math.sin((Math.PI * ((step % 96) - 28)) / 48));
    const kwh = 0.02 + 0.2 * noise - (hasRoof ? sun : 0);
    return [time, Math.max(0, kwh).toFixed(3), ...(hasRoof ? [Math.max(0, -kwh).toFixed(3)] : [])].join();
  });
  return `start,import kWh${hasRoof ? ',export kWh' : ''}\n${rows.join('\n')}\n`;
}

function writeCommunity(dir: string): string {
  mkdirSync(join(dir, 'downloads'));
  const members = Array.from({ length: MEMBERS }, (_, member) => {
    const meter = `AT${100_000 + member}`;
    writeFileSync(join(dir, 'downloads', `${meter}.csv`), download(member));
    return { name: `Home ${member}`, meter, address: [`${member} Elm Street`, '1010 Vienna'] };
  });
  const issuer = { address: '1 Elm Street', iban: 'AT611904300234573201' };
  const billing = {
    model: 'own-suppliers',
    buyPerKwh: 0.12,
    sellPerKwh: 0.1,
    feePerMonth: 1.5,
    vatPercent: 20,
    issuer,
  };
  const tariff = { buyPerKwh: 0.3, feedInPerKwh: 0.06 };
  const path = join(dir, 'community.json');
  writeFileSync(
    path,
    JSON.stringify({ name: 'Elm Street', timeZone: TIME_ZONE, stepMinutes: 15, tariff, billing, members }),
  );
  return path;
}

/** CPU seconds to parse each file once, in this process. */
function readingSeconds(folder: string): number {
  const startMs = cpuTimeMs();
  const reader = new ProfileReader({ timeZone: TIME_ZONE, folder });
  for (const file of readdirSync(folder)) reader.meters({ file });
  return (cpuTimeMs() - startMs) / 1000;
}

export function benchBilling(wattmesh: string): Promise<Benchmark[]> {
  return withScratch((dir) => {
    const community = writeCommunity(dir);
    const downloads = join(dir, 'downloads');
    const reading = readingSeconds(downloads);
    const close = [
      'billing',
      'close',
      '--community',
      community,
      '--month',
      '2025-05',
      '--readings',
      downloads,
    ];
    const { seconds, peakMb } = usageOf(wattmesh, close);
    const pdfs = readdirSync(join(dir, 'billing/2025-05')).filter((name) => name.endsWith('.pdf'));
    assert(pdfs.length === MEMBERS, 'every member must get a PDF');
    return [
      compare({
        name: 'billing-close',
        value: seconds,
        unit: `CPU s for a month of ${MEMBERS} members at 15 minutes`,
        yardstick: { name: 'reading its files', value: reading, unit: 'CPU s' },
      }),
      compare({
        name: 'billing-memory',
        value: peakMb,
        unit: 'MB peak RSS',
        yardstick: { name: 'limit', value: 500, unit: 'MB' },
      }),
    ];
  });
}
