import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { inspect } from 'node:util';
import { gzipSync } from 'node:zlib';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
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

beforeEach(() => {
  for (const name of ['http_proxy', 'https_proxy', 'no_proxy'])
    vi.stubEnv(name, undefined).stubEnv(name.toUpperCase(), undefined);
  return () => void vi.unstubAllEnvs();
});

describe('a proxy', () => {
  const answerWith = (text) => listen((_, response) => response.end(text));

  /** Everything that a log could show of the failure. */
  async function getProblem(url) {
    const { problem } = await get(url);
    return { message: problem.message, remedy: problem.remedy, whole: inspect(problem, { depth: 9 }) };
  }

  it.each(['http://', ''])(
    'is used with the scheme "%s", except for the hosts of NO_PROXY',
    async (scheme) => {
      const service = await answerWith('direct');
      const proxy = await answerWith('proxied');

      vi.stubEnv('http_proxy', proxy.url.replace('http://', scheme));
      expect(await get(service.url)).toEqual({ text: 'proxied' });
      vi.stubEnv('no_proxy', '127.0.0.1');
      expect(await get(service.url)).toEqual({ text: 'direct' });
    },
  );

  it.each(['http://pat:100%sure@HOST', 'socks4://pat:sure@HOST', 'pat:sure/x@HOST'])(
    'with the invalid address %s stops only its own requests, and is not shown',
    async (address) => {
      const service = await answerWith('direct');
      const value = address.replace('HOST', new URL((await answerWith('proxied')).url).host);

      vi.stubEnv('https_proxy', value);
      expect(await get(service.url)).toEqual({ text: 'direct' });

      vi.stubEnv('http_proxy', value);
      const { message, whole } = await getProblem(service.url);
      expect(message).toContain(
        'through the proxy in http_proxy: its value is invalid; write http://HOST:PORT',
      );
      expect(whole).not.toMatch(/pat:|sure/);

      vi.stubEnv('no_proxy', '127.0.0.1');
      expect(await get(service.url)).toEqual({ text: 'direct' });
    },
  );

  it('that is down is named without its address, and not blamed for a direct request', async () => {
    const service = await answerWith('direct');
    const proxy = await answerWith('proxied');
    for (const { server } of [service, proxy]) await once(server.close(), 'close');
    vi.stubEnv('http_proxy', proxy.url);

    const { message, remedy, whole } = await getProblem(service.url);
    expect(message).toMatch(/through the proxy in http_proxy: fetch failed: ECONNREFUSED$/);
    expect(remedy).toContain('check http_proxy, or add 127.0.0.1 to NO_PROXY');
    expect(whole).not.toContain(new URL(proxy.url).port);

    vi.stubEnv('no_proxy', '*');
    expect((await getProblem(service.url)).message).not.toContain('proxy');
  });

  it('is named with the status of its refusal', async () => {
    const service = await answerWith('direct');
    const proxy = await listen((_, response) => response.writeHead(502).end());
    proxy.server.on('connect', (_, socket) => socket.end('HTTP/1.1 407 Login\r\ncontent-length: 0\r\n\r\n'));
    vi.stubEnv('http_proxy', proxy.url).stubEnv('https_proxy', proxy.url);

    expect((await getProblem(service.url)).message).toContain('returned 502 through the proxy in http_proxy');
    expect((await getProblem(service.url.replace('http', 'https'))).message).toMatch(
      /through the proxy in https_proxy: .*407/,
    );
  });

  it.each([
    ['https://api.prices.test/', 'prices.test', false],
    ['https://prices.test/', 'other.test, .Prices.test.', false],
    ['https://myprices.test/', 'prices.test', true],
    ['https://prices.test/', '*.prices.test', true],
    ['https://api.prices.test/', '*.prices.test', false],
    ['https://prices.test/', 'prices.test:443', false],
    ['http://prices.test/', 'prices.test:443', true],
    ['http://[::1]:8080/', '::1', false],
    ['http://[::1]:8080/', '[::1]:8080', false],
    ['http://[::1]:8080/', '[::1]:80', true],
    ['http://10.0.0.1/', '10.0.0.0/8', true],
    ['https://prices.test/', 'a.test *', false],
  ])('for %s with NO_PROXY=%s: %s', (url, exempt, isProxied) => {
    vi.stubEnv('HTTP_PROXY', 'proxy.test:3128').stubEnv('NO_PROXY', exempt);

    expect(createSystemPorts().nameProxy(url)?.toUpperCase()).toBe(isProxied ? 'HTTP_PROXY' : undefined);
  });
});

describe('a redirect', () => {
  /** The first answer redirects. Returns the result, and the URLs that were requested. */
  async function follow(url, location) {
    const asked = [];
    const fetch = async (each) =>
      asked.push(each) === 1
        ? new Response('', { status: 302, headers: { location } })
        : new Response('prices');
    const ports = { ...createSystemPorts(), fetch };

    const { text, problem } = await requestWithRetry(url, ports, RETRY_LIMITS, new AbortController().signal);
    return [text ?? problem.message, asked];
  }

  it.each([
    ['http://a.test/', 'https://b.test/'],
    ['https://a.test/', 'https://b.test/'],
  ])('from %s to %s is followed', async (url, location) => {
    expect(await follow(url, location)).toEqual(['prices', [url, location]]);
  });

  it.each([
    ['http://a.test/?token=1', 'from HTTPS to unencrypted HTTP'],
    ['https://pat@a.test/?token=1', 'to an unusable address'],
    ['data:,prices', 'to an unusable address'],
    ['https://', 'to an unusable address'],
  ])('from HTTPS to %s is refused, and not tried again', async (location, how) => {
    const url = 'https://a.test/?token=1';
    expect(await follow(url, location)).toEqual([`a.test redirects ${how}`, [url]]);
  });

  it('ends if it loops', async () => {
    let count = 0;
    const { url } = await listen((_, response) => response.writeHead(307, { location: `/${++count}` }).end());

    expect((await get(url)).problem.message).toMatch(/redirects in a loop$/);
    expect(count).toBe(21);
  });
});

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
