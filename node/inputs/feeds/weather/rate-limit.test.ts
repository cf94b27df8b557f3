import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { createMemoryCache } from './cache.ts';
import { createWeatherClient } from './client.ts';
import { createSystemPorts } from './system-ports.ts';

it.each([
  ['Daily API request limit exceeded. Please try again tomorrow.', '2026-06-02T00:01Z'],
  ['Hourly API request limit exceeded. Please try again in the next hour.', '2026-06-01T10:01Z'],
  ['Minutely API request limit exceeded. Please try again in one minute.', '2026-06-01T09:25Z'],
  ['Too many concurrent requests', '2026-06-01T09:25Z'],
])('after "%s" sends no request until %s', async (reason, resumeAt) => {
  let requests = 0;
  const server = createServer((_request, response) => {
    requests += 1;
    response.writeHead(429, { connection: 'close' }).end(JSON.stringify({ error: true, reason }));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  let nowMs = Date.parse('2026-06-01T09:20Z');
  const client = createWeatherClient({
    place: { latitudeMicroDeg: 0, longitudeMicroDeg: 0 },
    ports: { ...createSystemPorts(), nowMs: () => nowMs },
    cache: createMemoryCache(),
    addresses: { forecast: `${base}/forecast`, archive: `${base}/archive` },
  });
  expect((await client.forecast()).problem?.message).toContain(reason);
  nowMs = Date.parse(resumeAt) - 1;
  await Promise.all([client.forecast(), client.archive('2026-01-01', '2026-01-02')]);
  expect(requests).toBe(1);
  nowMs += 1;
  await client.forecast();
  expect(requests).toBe(2);
});
