/** The thread of a user's negotiation strategy: loads the file, answers one call after the other. */
import { type MessagePort, workerData } from 'node:worker_threads';
import { createRng } from '../../util/rng.ts';
import {
  STRATEGY_METHODS,
  type StrategyAnswer,
  type StrategyCall,
  type StrategyThreadData,
} from './strategy-messages.ts';

const { url, port, answers } = workerData as StrategyThreadData;
const count = new Int32Array(answers);
type Plugin = Record<string, unknown>;

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function give(answer: StrategyAnswer): void {
  try {
    port.postMessage(answer);
  } catch (error) {
    port.postMessage({ type: 'threw', message: `the result is not plain data: ${textOf(error)}` });
  }
  Atomics.add(count, 0, 1);
  Atomics.notify(count, 0);
}

function perform(plugin: Plugin, { method, args, seed }: StrategyCall): StrategyAnswer {
  const rng = createRng((BigInt(seed[0]) << 32n) | BigInt(seed[1]));
  try {
    const value: unknown = (plugin[method] as (...args: unknown[]) => unknown)(...args, rng);
    return { type: 'value', value };
  } catch (error) {
    return { type: 'threw', message: textOf(error) };
  }
}

/** Why a module is no strategy; null: it is one. */
function unusable(plugin: unknown): string | null {
  if (plugin === undefined) return 'it has no default export';
  if (typeof plugin !== 'object' || plugin === null) return 'its default export is not an object';
  const missing = STRATEGY_METHODS.filter((method) => typeof (plugin as Plugin)[method] !== 'function');
  return missing.length === 0 ? null : `its default export lacks the function ${missing.join(', ')}`;
}

async function main(from: MessagePort): Promise<void> {
  let plugin: unknown;
  try {
    plugin = ((await import(url)) as { default?: unknown }).default;
  } catch (error) {
    return give({ type: 'unusable', why: `it cannot be loaded: ${textOf(error)}` });
  }
  const why = unusable(plugin);
  if (why !== null) return give({ type: 'unusable', why });
  from.on('message', (call: StrategyCall) => give(perform(plugin as Plugin, call)));
  const { name } = plugin as Plugin;
  give({ type: 'loaded', name: typeof name === 'string' && name !== '' ? name.slice(0, 40) : null });
}

await main(port);
