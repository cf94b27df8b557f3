/** `meters simulate --listen`: serves the simulated homes' counters to a testnet's nodes on other machines. */
import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { readHomesText } from '../../../inputs/community/home-flows.ts';
import type { SimulateMetersArguments } from '../../../lab/simulation/meters/interface.ts';
import { usageError } from '../../../platform/util/usage-error.ts';

/** Answers `GET /homes?fromStep=N&steps=N` until the process ends. Throws USAGE. */
export async function serveHomes(
  listen: string,
  { testnet, state }: Pick<SimulateMetersArguments, 'testnet' | 'state'>,
): Promise<Server> {
  if (testnet === undefined || state === undefined)
    throw usageError('--listen serves the recorded homes of a testnet', 'add --testnet and --state');
  const address = /^\[?(.+?)\]?:(\d+)$/.exec(listen);
  if (address === null || Number(address[2]) > 65_535)
    throw usageError(`invalid --listen ${listen}`, 'use HOST:PORT, such as 0.0.0.0:8646');

  const server = createServer((request, response) => {
    const asked = /^\/homes\?fromStep=(\d+)&steps=(\d+)$/.exec(request.url ?? '');
    if (asked === null) return void response.writeHead(404).end();
    response.end(readHomesText(state, { fromStep: Number(asked[1]), steps: Number(asked[2]) }));
  });
  await once(server.listen(Number(address[2]), address[1]), 'listening').catch((error: Error) => {
    throw usageError(`cannot listen at ${listen}: ${error.message}`, 'choose another address for --listen');
  });
  return server.unref();
}
