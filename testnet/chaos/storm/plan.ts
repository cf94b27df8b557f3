/** A storm's plan: its faults, writes and waits, and the file that holds them. */
import { statSync } from 'node:fs';
import * as z from 'zod';
import { readJsonFile } from '../../../node/inputs/config/json-file.ts';
import { WattmeshError } from '../../../node/platform/util/errors.ts';
import { Offset, Slowness, Width } from '../../kit/handle.ts';

export const PLAN_FILE = 'plan.json';
const MAX_PLAN_BYTES = 64 * 1024 * 1024;

const node = z.string();
const trade = { energyWh: z.uint32().min(1), microEurPerKwh: z.int32() };

const Write = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('order'), node, side: z.enum(['buy', 'sell']), ...trade }),
  z.strictObject({ do: z.literal('cancel'), node }),
  z.strictObject({ do: z.literal('contract'), node, buyer: node, ...trade }),
  z.strictObject({ do: z.literal('pay'), node, payer: node, microEur: z.uint32().min(1) }),
]);
export type Write = z.infer<typeof Write>;

const Action = z.discriminatedUnion(
  'do',
  [
    z.strictObject({ do: z.literal('wait'), seconds: z.number().min(0) }),
    z.strictObject({ do: z.enum(['kill', 'corrupt', 'start', 'pause', 'resume', 'blackHole']), node }),
    z.strictObject({
      do: z.literal('partition'),
      nodes: z.array(node).min(1),
      oneWay: z.boolean().default(false),
    }),
    z.strictObject({ do: z.literal('connect'), links: z.array(z.tuple([node, node])) }),
    z.strictObject({ do: z.literal('slow'), node, ...Slowness.shape }),
    z.strictObject({ do: z.literal('throttle'), node, ...Width.shape }),
    z.strictObject({ do: z.literal('skew'), node, offsetMs: Offset }),
    z.strictObject({ do: z.literal('heal') }),
    ...Write.options,
  ],
  'expected an action, such as { "do": "kill", "node": "n02" }',
);
export type Action = z.infer<typeof Action>;

const Plan = z.strictObject({
  seed: z.string().regex(/^\d{1,20}$/, 'expected a whole number in quotes'),
  miners: z.int().min(1),
  /** Absent: the preset's homes. */
  prosumers: z.int().min(0).optional(),
  clock: z.enum(['real-time', 'paced', 'single-process']),
  actions: z.array(Action),
});
export type Plan = z.infer<typeof Plan>;

export function isWrite(action: Action): action is Write {
  return Write.options.some(({ shape }) => shape.do.value === action.do);
}

function refusePlan(problem: string, remedy: string): WattmeshError {
  return new WattmeshError({ code: 'SCENARIO_FILE', message: `cannot run the plan: ${problem}`, remedy });
}

/** Reads and validates a stored plan. Throws SCENARIO_FILE. */
export function readPlan(path: string): Plan {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile())
    throw refusePlan(
      `${path} is not a file`,
      `give the ${PLAN_FILE} that a storm wrote into its testnet's folder`,
    );

  try {
    return readJsonFile(path, Plan, MAX_PLAN_BYTES);
  } catch (error) {
    if (!(error instanceof WattmeshError) || error.code !== 'CONFIG_INVALID') throw error;
    throw refusePlan(error.message, 'correct the file; docs/guides/testing.md lists the actions');
  }
}

/** One action per line, so that deleting lines shortens it. */
export function formatPlan({ actions, ...network }: Plan): string {
  const fields = Object.entries(network).map(([name, value]) => `  "${name}": ${JSON.stringify(value)},\n`);
  const lines = actions.map((action) => `    ${JSON.stringify(action, null, 1).replace(/\n */g, ' ')}`);
  return `{\n${fields.join('')}  "actions": [\n${lines.join(',\n')}\n  ]\n}\n`;
}

function listNodes(action: Action): string[] {
  if (action.do === 'partition') return action.nodes;
  if (action.do === 'connect') return action.links.flat();
  if (action.do === 'contract') return [action.node, action.buyer];
  if (action.do === 'pay') return [action.node, action.payer];
  return 'node' in action ? [action.node] : [];
}

/** Throws SCENARIO_FILE if the plan names a node other than these. */
export function checkNodes({ actions }: Plan, names: readonly string[]): void {
  const unknown = actions.flatMap(listNodes).find((name) => !names.includes(name));
  if (unknown === undefined) return;

  throw refusePlan(
    `it names ${unknown}, which does not run in this testnet`,
    `delete its actions, or choose among: ${names.join(', ')}`,
  );
}
