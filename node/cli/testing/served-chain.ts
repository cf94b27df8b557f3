/** Test helpers that run the CLI against an in-process chain. */
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { vi } from 'vitest';
import type { Fixture } from '../../daemon/api/testing/access.ts';
import type { HandlerName } from '../../daemon/rpc/schema/methods.ts';
import { main } from '../main.ts';

export async function serve(node: Pick<Fixture, 'call' | 'fail'>) {
  const server = createServer((request, response) => {
    let body = '';
    request.on('data', (part) => {
      body += part;
    });
    request.on('end', async () => {
      const { id, method, params } = JSON.parse(body) as { id: number; method: HandlerName; params: never };
      const answer = await node.call(method, params).then(
        (result) => ({ result }),
        async () => ({ error: await node.fail(method, params) }),
      );
      response.end(JSON.stringify({ jsonrpc: '2.0', id, ...answer }));
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, close: () => server.close().closeAllConnections() };
}

/** Runs the command line in this process. */
export async function run(...argv: string[]): Promise<{ code: number; out: string; err: string }> {
  const texts = { out: '', err: '' };
  const collect = (stream: 'out' | 'err') =>
    ((text: string) => {
      texts[stream] += String(text);
      return true;
    }) as typeof process.stdout.write;
  const spies = [
    vi.spyOn(process.stdout, 'write').mockImplementation(collect('out')),
    vi.spyOn(process.stderr, 'write').mockImplementation(collect('err')),
    vi.spyOn(console, 'log').mockImplementation((text) => void collect('out')(`${text}\n`)),
  ];
  process.exitCode = undefined;
  await main(argv);
  const code = Number(process.exitCode ?? 0);
  process.exitCode = undefined;
  for (const spy of spies) spy.mockRestore();
  return { code, ...texts };
}
