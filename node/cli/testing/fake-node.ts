/** Replaces the RPC client by one that records requests and opens no socket. Use it inside `enterSandbox`. */
import { vi } from 'vitest';
import type { BatchCall, RpcClient } from '../../daemon/rpc/client.ts';
import { revealSecret } from '../../daemon/rpc/client-guard.ts';
import * as pool from '../../daemon/rpc/client-pool.ts';
import { findMethod, type MethodName, type Result } from '../../daemon/rpc/schema/methods.ts';
import { readRunningFile } from '../../inputs/config/running-file.ts';
import * as folderClient from '../../library/folder-client.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { runTyped, writeFiles } from './sandbox.ts';

/**
 * By method: fields that replace those of its documented example, a whole list, an error, or a function that makes one
 * of these from the parameters and the node's URL.
 */
type Answers = Partial<Record<MethodName, object>>;

export const NODE_URL = 'http://node.invalid';

/** Not the defaults, so that a command which ignores them is noticed. */
const LOCALE = { currency: 'CHF', timeZone: 'Europe/Zurich' };

/** Most commands ask these for the currency and the homes' names, so they are not recorded. */
const LABEL_METHODS = ['node_info', 'prosumer_listNames'];

export function readExample<M extends MethodName>(method: M): Result<M> {
  return findMethod(method)!.example().result as Result<M>;
}

export function failWith(code: WattmeshError['code']): WattmeshError {
  return new WattmeshError({ code, message: 'the node says no', remedy: '' });
}

/** Makes `dir` the folder of a running node. Its token and its peer id are `dir`, too. */
export function markRunning(dir: string, url = NODE_URL): void {
  writeFiles({
    [`${dir}/running.json`]: { url, p2p: [], pid: process.pid, startedMs: 0, peerId: dir, provesToken: true },
    [`${dir}/token`]: `${dir}\n`,
  });
}

/** `calls` has the requests as they would be sent, and `targets` the address, token and timeout of each. */
export async function runWithNodes(typed: string, answers: Answers = {}) {
  const calls: [method: string, params: unknown][] = [];
  const targets: pool.RpcTarget[] = [];

  const answer = (method: MethodName, params: unknown, url: string): unknown => {
    const given = { node_info: LOCALE, ...answers }[method];
    const result = typeof given === 'function' ? given(params, url) : given;
    if (result instanceof Error) throw result;

    const example = findMethod(method)!.example().result as object;
    return Array.isArray(example) ? (result ?? example) : { ...example, ...result };
  };

  vi.spyOn(pool, 'clientOf').mockImplementation((target) => {
    const call = async (method: MethodName, params: unknown = {}): Promise<unknown> => {
      // A listener knows every token, unless its answer to `rpc_proveToken` is an error.
      const { url, token } = target;
      const knows = async () => answer('rpc_proveToken', {}, url) !== undefined;
      if (typeof token === 'object') await token?.check({ url, knows });

      if (!LABEL_METHODS.includes(method)) {
        calls.push([method, JSON.parse(JSON.stringify(params))]);
        targets.push(token ? { ...target, token: revealSecret(token) } : target);
      }

      return answer(method, params, url);
    };

    const settle = ({ method, params }: BatchCall) =>
      call(method, params).then(
        (result) => ({ ok: true, result }),
        (error: unknown) => ({ ok: false, error }),
      );
    const batch = (asked: BatchCall[]) => Promise.all(asked.map(settle));

    return { call, callAny: call, batch, close() {} } as unknown as RpcClient;
  });

  vi.spyOn(folderClient, 'openFolder').mockImplementation(
    (dataDir, options) => () => pool.clientOf({ url: options.url ?? readRunningFile(dataDir)!.url }),
  );

  return { ...(await runTyped(typed)), calls, targets };
}

/** Runs a command against the node at `NODE_URL`. */
export function ask(typed: string, answers: Answers = {}) {
  return runWithNodes(`${typed} --rpc ${NODE_URL}`, answers);
}
