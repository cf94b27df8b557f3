/** The `feeder` section of a community file: its own lines, or a pandapower file. */
import * as z from 'zod';
import { issueReporter, label } from './fields.ts';

export const busName = z.union([label, z.int().min(0)]);

const Line = z.strictObject({
  from: busName.describe('Name of a bus. The feeder starts at the bus "transformer".'),
  to: busName.describe('Name of the bus at the other end.'),
  metres: z.number().min(0).max(1e6).describe('Length, metres.'),
  ohmPerKm: z.number().min(0).max(1000).describe('Resistance of one phase, ohm/km, such as 0.443.'),
  reactanceOhmPerKm: z.number().min(0).max(1000).describe('Reactance of one phase, ohm/km, such as 0.08.'),
  maxAmperes: z.number().min(1).max(1e6).describe('Rated current, A.'),
});

const voltagePercent = z.number().min(0).max(50);

const Transformer = z
  .strictObject({
    kva: z.number().min(1).max(1e6).describe('Rated power, kVA.'),
    vkPercent: voltagePercent.describe('Short-circuit voltage, in percent, such as 4.'),
    vkrPercent: voltagePercent.describe('Resistive part of that voltage, in percent, such as 1.5.'),
  })
  .refine(({ vkPercent, vkrPercent }) => vkrPercent <= vkPercent, {
    path: ['vkrPercent'],
    message: 'exceeds vkPercent',
    params: { remedy: 'give the resistive part of the short-circuit voltage' },
  });

export const FeederSection = z
  .strictObject({
    file: z.string().min(1).describe('A radial network in pandapower JSON, instead of the other keys.'),
    volts: z.number().min(100).max(150_000).describe('Nominal voltage, line to line, V; default 400.'),
    sourceVoltagePu: z.number().min(0.8).max(1.2).describe('Voltage without load, per unit; default 1.'),
    transformer: Transformer.describe(
      'The transformer. Without it, the bus "transformer" keeps its voltage.',
    ),
    lines: z.array(Line).describe('The cables and overhead lines, which form a tree.'),
  })
  .partial()
  .superRefine((feeder, context) => {
    const report = issueReporter(context);
    const other = Object.keys(feeder).find((key) => key !== 'file');

    if (feeder.file !== undefined && other !== undefined) {
      report([other], 'cannot be combined with file', 'remove it; the file describes the whole feeder');
    } else if ((feeder.file ?? feeder.lines ?? feeder.transformer) === undefined) {
      report([], 'has neither lines nor file', 'list its lines, or name a pandapower JSON file');
    }
  });
export type FeederSection = z.infer<typeof FeederSection>;
