import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it } from 'vitest';
import { createMemoryCache } from './cache.ts';
import { createWeatherClient } from './client.ts';
import { RETRY_LIMITS } from './retry.ts';
import { createSystemPorts } from './system-ports.ts';
import { hourlyAnswer } from './testing/service.ts';

describe('createSystemPorts', () => {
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
