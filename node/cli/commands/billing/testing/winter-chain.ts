/**
 * A chain with one step a day from 28 November 2027 to February, and two regulators. Purchases cost 0.30, the pool 0.20.
 * The roof exports 1 kWh a day. The flat imports 1 kWh on the first day and then 3 kWh; its node is down from
 * 29 November until its late reading of 2 December. A grant of 0.50 pays the flat 0.10 per shared kWh.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { flatTariff } from '../../../../chain/market/sharing/testing/community.ts';
import { regulatorSigner } from '../../../../chain/market/testing/helpers.ts';
import { callersOf } from '../../../../daemon/api/testing/access.ts';
import { plannedChain } from '../../../../daemon/api/testing/planned-chain.ts';
import { serve } from '../../../testing/served-chain.ts';

const GRANT_NANO_EUR = 500_000_000n;
const COMMUNITY = {
  name: 'Test',
  timeZone: 'Europe/Rome',
  tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
  billing: { model: 'community' },
  members: [{ name: 'Roof' }, { name: 'Flat' }],
};

/** The flat's official import during November's part of the outage. */
export function writeNovemberFile(dir: string, kwhPerDay = 3): string[] {
  const rows = [29, 30].flatMap((day) =>
    Array.from(
      { length: 24 },
      (_, hour) => `2027-11-${day} ${String(hour).padStart(2, '0')}:00,${hour === 18 ? kwhPerDay : 0}\n`,
    ),
  );
  const path = join(dir, `flat-${kwhPerDay}.csv`);
  writeFileSync(path, `start,import kWh\n${rows.join('')}`);
  return [path, '--member=p-0001'];
}

/** Returns each regulator's node, with its data folder `home0` or `home1` in `dir`. */
export function startWinterChain(dir: string) {
  const calendar = { calendarStartMs: Date.parse('2027-11-28T00:00+01:00'), stepNominalMs: 86_400_000 };
  const clock = { stepMs: 4000, firstStepDelayMs: 8000, orderWindowMs: 8000, readingWindowMs: 4000 };
  const days = Array.from({ length: 72 }, (_, day) => ({
    flowsWh: [-1000, day === 0 ? 1000 : 3000],
    silent: day >= 1 && day <= 3 ? [1] : [],
  }));
  const chain = plannedChain(days, {
    version: 7,
    regulators: 2,
    threshold: 2,
    grantNanoEur: GRANT_NANO_EUR,
    params: { ...calendar, ...clock },
    policy: {
      tariff: { ...flatTariff({ fundReserveNanoEur: GRANT_NANO_EUR }), sharedMicroEurPerKwh: 100_000 },
    },
  });
  chain.access.core.chain.persisted(0);

  return Promise.all(
    [0, 1].map(async (n) => {
      const dataDir = join(dir, `home${n}`);
      mkdirSync(dataDir, { recursive: true });
      writeFileSync(join(dataDir, 'register.csv'), 'member,name\np-0000,Roof\np-0001,Flat\n');
      writeFileSync(join(dataDir, 'community.json'), JSON.stringify(COMMUNITY));

      const callers = callersOf({ ...chain.access, regulator: regulatorSigner(n), dataDir });
      const { url, close } = await serve(callers);
      const options = ['--rpc', url, '--data-dir', dataDir, '--community', join(dataDir, 'community.json')];
      return { callers, options, close };
    }),
  );
}
