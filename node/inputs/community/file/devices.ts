/** A member's car and water heater as written in a community file. */
import * as z from 'zod';
import { leastHeaterW, waterHeaterOf } from '../../../home/household/devices.ts';
import type { FlexibleLoad } from '../../../home/household/flexible.ts';
import { DAY_MINUTES, minuteOf, TIME_OF_DAY, toMicro } from '../../tariffs/bands.ts';
import { issueReporter, perKwh } from './fields.ts';

const DEFAULT_LITRES = 80;

const time = z.string().regex(TIME_OF_DAY, 'expected a time such as "18:00"');
const kw = z.number().min(0.01).max(1000);
const kwhPerDay = z.number().min(0.001).max(10_000);
const inconveniencePerKwh = perKwh
  .optional()
  .describe('The least saving per kWh for which the owner lets it run later; default 0.');

const whole = (kilo: number): number => Math.round(kilo * 1000);
/** Watts as kW, rounded up to two decimals. */
const kwAtLeast = (watts: number): number => Math.ceil(watts / 10) / 10 ** 2;

const Ev = z
  .strictObject({
    from: time.describe('Local time at which the car is plugged in every day, such as "18:00".'),
    until: time.describe('Local time at which it leaves, such as "07:00"; may be on the next day.'),
    kwhPerDay: kwhPerDay.describe('Energy that it takes in every stay, kWh, such as 8.'),
    kw: kw.describe('Charging power, kW, such as 3.7.'),
    inconveniencePerKwh,
  })
  .superRefine((car, context) => {
    if (!TIME_OF_DAY.test(car.from) || !TIME_OF_DAY.test(car.until)) return;
    const minutes = (minuteOf(car.until) - minuteOf(car.from) + DAY_MINUTES) % DAY_MINUTES || DAY_MINUTES;
    const mostWh = Math.floor((whole(car.kw) * minutes) / 60);
    if (whole(car.kwhPerDay) <= mostWh) return;
    issueReporter(context)(
      ['kwhPerDay'],
      `the car needs ${car.kwhPerDay} kWh, but ${car.kw} kW from ${car.from} until ${car.until} give only ${mostWh / 1000} kWh`,
      `lengthen the stay, lower kwhPerDay, or raise kw to at least ${kwAtLeast((whole(car.kwhPerDay) * 60) / minutes)}`,
    );
  });

const WaterHeater = z
  .strictObject({
    kwhPerDay: kwhPerDay.describe('Electricity for hot water per day, kWh, such as 4.'),
    kw: kw.describe('Electric power, kW, such as 1.2.'),
    litres: z.number().min(0).max(100_000).optional().describe('Size of the tank, litres; default 80.'),
    cop: z
      .number()
      .min(1)
      .max(10)
      .optional()
      .describe('Coefficient of performance of a heat pump: heat per electricity; default 1.'),
    inconveniencePerKwh,
  })
  .superRefine((heater, context) => {
    const leastW = leastHeaterW(whole(heater.kwhPerDay));
    if (whole(heater.kw) >= leastW) return;
    issueReporter(context)(
      ['kw'],
      `${heater.kw} kW cannot keep the water hot in the busiest hour of a day with ${heater.kwhPerDay} kWh`,
      `raise kw to at least ${kwAtLeast(leastW)}, or lower kwhPerDay`,
    );
  });

export const MemberDevices = z.strictObject({
  ev: Ev.optional().describe(
    'A car, added to the load: {from: "18:00", until: "07:00", kwhPerDay: 8, kw: 3.7}.',
  ),
  waterHeater: WaterHeater.optional().describe(
    'An electric hot-water tank, added to the load: {kwhPerDay: 4, kw: 1.2, litres: 80}.',
  ),
  highImportCostPerKwh: perKwh
    .optional()
    .describe(
      'The largest gain per kWh that ev and waterHeater give up to avoid a high import; default about 0.05 EUR.',
    ),
});
type MemberDevices = z.infer<typeof MemberDevices>;

const deviceOf = (device: NonNullable<MemberDevices['ev' | 'waterHeater']>) => ({
  dailyWh: whole(device.kwhPerDay),
  powerW: whole(device.kw),
  shiftCostMicroEurPerKwh: toMicro(device.inconveniencePerKwh),
});

/** The car first; undefined without devices. */
export function flexibleOf({ ev, waterHeater }: MemberDevices): FlexibleLoad[] | undefined {
  const loads: FlexibleLoad[] = [];
  if (ev) {
    const fromMinute = minuteOf(ev.from) % DAY_MINUTES;
    loads.push({ kind: 'car', ...deviceOf(ev), fromMinute, untilMinute: minuteOf(ev.until) });
  }
  if (waterHeater) {
    const { litres = DEFAULT_LITRES, cop = 1 } = waterHeater;
    loads.push(waterHeaterOf({ ...deviceOf(waterHeater), litres, cop }));
  }
  return loads.length > 0 ? loads : undefined;
}
