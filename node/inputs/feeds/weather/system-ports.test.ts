import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMemoryCache } from './cache.ts';
import { createWeatherClient } from './client.ts';
import { RETRY_LIMITS, requestWithRetry } from './retry.ts';
import { createSystemPorts } from './system-ports.ts';
import { hourlyAnswer } from './testing/service.ts';

async function listen(answer) {
  const server = createServer(answer);
  onTestFinished(() => server.close().closeAllConnections());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { server, url: `http://127.0.0.1:${server.address().port}` };
}

const get = (url) =>
  requestWithRetry(
    url,
    createSystemPorts(),
    { ...RETRY_LIMITS, firstPauseMs: 1 },
    new AbortController().signal,
  );

describe('createSystemPorts', () => {
  it('open a new connection for each attempt', async () => {
    const ports = [];
    const { url } = await listen(({ socket }, response) =>
      response.writeHead(ports.push(socket.remotePort) < 4 ? 503 : 200).end('prices'),
    );

    expect(await get(url)).toEqual({ text: 'prices' });
    expect(new Set(ports).size).toBe(4);
  });

  it('follow a redirect, and decompress', async () => {
    const { url } = await listen((request, response) => {
      if (request.url === '/') response.writeHead(302, { location: '/moved' }).end();
      else response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('prices'));
    });

    expect(await get(url)).toEqual({ text: 'prices' });
  });

  it('use the proxy of the environment, except for the hosts of NO_PROXY', async () => {
    const service = await listen((_, response) => response.end('direct'));
    const proxy = await listen((_, response) => response.end('proxied'));
    proxy.server.on('connect', (_, socket) => {
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      proxy.server.emit('connection', socket);
    });
    onTestFinished(() => void vi.unstubAllEnvs());

    vi.stubEnv('http_proxy', proxy.url).stubEnv('no_proxy', '');
    expect(await get(service.url)).toEqual({ text: 'proxied' });
    vi.stubEnv('no_proxy', '127.0.0.1');
    expect(await get(service.url)).toEqual({ text: 'direct' });
  });

  it('end a pause when aborted', async () => {
    const stop = new AbortController();
    const paused = createSystemPorts().sleep(3_600_000, stop.signal);
    stop.abort();
    await expect(paused).resolves.toBeUndefined();
  });

  it('reach a self-hosted service over the network, and survive its failures', async () => {
    const statuses = [500, 200];
    const server = createServer((request, response) => {
      expect(request.headers.accept).toBe('application/json');
      response.statusCode = statuses.shift()!;
      response.end(hourlyAnswer(Date.UTC(2024, 5, 1), { temperature_2m: [20, 21] }));
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
    const client = createWeatherClient({
      place: { latitudeMicroDeg: 0, longitudeMicroDeg: 0 },
      ports: createSystemPorts(),
      cache: createMemoryCache(),
      limits: { ...RETRY_LIMITS, firstPauseMs: 1 },
      addresses: { forecast: `${address}/forecast`, archive: `${address}/archive` },
    });
    const report = await client.forecast();
    expect(report).toMatchObject({ source: 'service', problem: null });
    expect(report.weather[0]!.temperatureCentiC).toBe(2000);
    expect(statuses).toEqual([]);
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
    const gone = await client.archive('2024-05-01', '2024-05-02');
    expect(gone).toMatchObject({ source: 'climatology', problem: { code: 'WEATHER_UNREACHABLE' } });
  });
});
