/** `wattmesh rpc METHOD [k=v ...]`. */
import type { Argv } from 'yargs';
import { usageError } from '../../../platform/util/usage-error.ts';
import { connectToNode } from '../../connect.ts';
import { requiredString, withNodeOptions } from '../../options.ts';
import { printJson } from '../../output.ts';

const usage = (message: string): Error => usageError(message, 'See: wattmesh rpc --help');

/**
 * Parses the value of `key=value` as JSON. Invalid JSON and numbers that do not round-trip (hashes, 64-bit sums) stay
 * strings.
 */
function paramValue(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}

/** Parses `k=v` pairs as named parameters, or a single JSON object or array as is. Throws USAGE. */
export function parseRpcParams(words: readonly string[]): unknown {
  const [first] = words;
  if (first === undefined) return {};
  if (words.length === 1 && /^\s*[[{]/.test(first)) {
    try {
      return JSON.parse(first);
    } catch {
      throw usage(`invalid JSON parameters: ${first}`);
    }
  }
  const entries = words.map((word) => {
    const at = word.indexOf('=');
    if (at <= 0) throw usage(`invalid parameter "${word}": expected key=value`);
    return [word.slice(0, at), paramValue(word.slice(at + 1))];
  });
  return Object.fromEntries(entries);
}

export function rpcCommand(y: Argv): Argv {
  return y.command(
    'rpc <method> [params..]',
    'Call a JSON-RPC method and print the result',
    (options) =>
      withNodeOptions(options)
        .positional('method', requiredString('Method name (see rpc_methods)'))
        .positional('params', {
          type: 'string',
          array: true,
          describe: 'Pairs of key=value, or one JSON value',
        })
        .example('$0 rpc chain_getBlock height=3', 'Named parameters')
        .example(`$0 rpc chain_getBlock '[3]'`, 'Positional parameters')
        .example('$0 rpc rpc.discover', 'Print the OpenRPC description'),
    async (args) => {
      const params = parseRpcParams((args.params ?? []).map(String));
      const { client } = await connectToNode(args);
      printJson(await client.callAny(args.method, params));
    },
  );
}
