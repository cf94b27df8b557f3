/** A community file and its founders' requests in a folder. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRequest } from '../request.ts';

export const NAMES = ['=1+1', 'Müller, Söhne & Co', ...Array.from({ length: 8 }, (_, n) => `Home ${n + 2}`)];

export function writeCommunity(path: string, changes: object = {}): string {
  const file = {
    name: 'Harbour Road',
    timeZone: 'Europe/Dublin',
    location: { latitude: 53.3498, longitude: -6.2603 },
    stepMinutes: 15,
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
    members: NAMES.map((name) => ({ name })),
  };
  writeFileSync(path, JSON.stringify({ ...file, ...changes }));
  return path;
}

/** Founder `n` gets the data folder `home<n>`; only founder 0 has an address, on loopback. */
export async function createFounders(dir: string, port = 4001, changes: object = {}) {
  const community = writeCommunity(join(dir, 'community.json'), changes);
  const requests: string[] = [];
  for (const [n, member] of NAMES.entries()) {
    const { request } = await createRequest({
      community,
      member,
      address: n === 0 ? `/ip4/127.0.0.1/tcp/${port}` : null,
      mines: true,
      dataDir: join(dir, `home${n}`),
      out: join(dir, 'requests', `${n}.json`),
      password: () => Promise.reject(new Error('new keys have no password')),
    });
    requests.push(request);
  }
  return { community, requests, out: join(dir, 'founding.json'), sealedOrders: false };
}
