/** Worker for a user's strategy, controller or regulator policy: loads the file and handles calls in sequence. */

import { format, inspect } from 'node:util';
import { type MessagePort, workerData } from 'node:worker_threads';
import { createRng } from '../../../platform/util/rng.ts';
import type { PluginAnswer, PluginCall, PluginThreadData } from '../plugins/messages.ts';

const {
  url,
  port,
  answers,
  methods,
  optionalMethods = [],
  scriptSeed,
  takesProposals,
} = workerData as PluginThreadData;
const count = new Int32Array(answers);
type Plugin = Record<string, unknown>;

const isScript = scriptSeed !== undefined;
if (isScript) Math.random = createRng(scriptSeed).next;

/** Console output is sent with the response: a worker's streams lose it while the main thread is blocked. */
let printed = '';
for (const level of ['debug', 'log', 'info', 'warn', 'error'] as const) {
  console[level] = (...values: unknown[]) => {
    printed += `${format(...values)}\n`;
  };
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const line = isScript && error.stack?.split(`${url}:`)[1]?.match(/^\d+/);
  return line ? `${error.message} (line ${line[0]})` : error.message;
}

function postAnswer(answer: PluginAnswer): void {
  try {
    port.postMessage({ ...answer, printed });
  } catch (error) {
    port.postMessage({ type: 'threw', printed, message: `the result is not plain data: ${textOf(error)}` });
  }

  printed = '';
  Atomics.add(count, 0, 1);
  Atomics.notify(count, 0);
}

/** Calls with a copy of the proposal that notes whether the plug-in reads or returns it. */
async function watchProposal(call: (proposed: unknown) => unknown, proposal: Plugin | null) {
  if (proposal === null) return { result: await call(null), hasReadProposal: true };

  let hasReadProposal = false;
  const proposed = Object.defineProperty({}, inspect.custom, { value: () => proposal });
  for (const key of Object.keys(proposal)) {
    Object.defineProperty(proposed, key, {
      enumerable: true,
      get() {
        hasReadProposal = true;
        return proposal[key];
      },
      set(value: unknown) {
        proposal[key] = value;
      },
    });
  }

  const result = await call(proposed);
  return { result, hasReadProposal: hasReadProposal || result === proposed };
}

async function perform(plugin: Plugin, { method, args, seed }: PluginCall): Promise<PluginAnswer> {
  const rng = createRng((BigInt(seed[0]) << 32n) | BigInt(seed[1]));
  try {
    const call = (...given: unknown[]) => (plugin[method] as (...args: unknown[]) => unknown)(...given, rng);
    const value = takesProposals
      ? watchProposal((proposed) => call(args[0], proposed), args[1] as Plugin | null)
      : call(...args);
    return { type: 'value', value: isScript ? await value : value };
  } catch (error) {
    return { type: 'threw', message: textOf(error) };
  }
}

/** Why a module is not a valid plug-in; null if it is valid. */
function unusable(plugin: unknown): string | null {
  if (plugin === undefined) return 'it has no default export';
  if (typeof plugin !== 'object' || plugin === null) return 'its default export is not an object';
  const given = takesProposals ? optionalMethods.filter((method) => (plugin as Plugin)[method] != null) : [];
  const missing = [...methods, ...given].filter((method) => typeof (plugin as Plugin)[method] !== 'function');
  return missing.length === 0 ? null : `its default export lacks the function ${missing.join(', ')}`;
}

async function main(from: MessagePort): Promise<void> {
  let plugin: unknown;
  try {
    plugin = ((await import(url)) as { default?: unknown }).default;
  } catch (error) {
    return postAnswer({ type: 'unusable', why: `it cannot be loaded: ${textOf(error)}` });
  }

  const why = unusable(plugin);
  if (why !== null) return postAnswer({ type: 'unusable', why });

  from.on('message', async (call: PluginCall) => postAnswer(await perform(plugin as Plugin, call)));
  const { name, measure } = plugin as Plugin;
  postAnswer({
    type: 'loaded',
    name: typeof name === 'string' && name !== '' ? name.slice(0, 40) : null,
    measure: typeof measure === 'string' ? measure.slice(0, 40) : null,
    optionalMethods: optionalMethods.filter((method) => typeof (plugin as Plugin)[method] === 'function'),
  });
}

await main(port);
