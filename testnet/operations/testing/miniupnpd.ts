/** Runs miniupnpd, the UPnP service of OpenWrt and many other routers, in a router's namespace. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LAN, type Machine, stopProgram } from './namespaces.ts';
import { waitUntil } from './routed-community.ts';

export const GATEWAY_URL = `http://${LAN.router}:5000/rootDesc.xml`;
/** miniupnpd takes the lab's reserved addresses for a provider's NAT. This one is only reported; nothing dials it. */
export const PUBLIC_LINE = 'ext_ip=203.0.114.7';

const SETTINGS = [
  'ext_ifname=wan',
  'listening_ip=lan',
  'http_port=5000',
  'secure_mode=yes',
  'uuid=11111111-2222-3333-4444-555555555555',
];
const CHAINS = `
table inet filter {
  chain miniupnpd { }
  chain prerouting_miniupnpd { }
  chain postrouting_miniupnpd { }
  chain prerouting { type nat hook prerouting priority -100; jump prerouting_miniupnpd; }
}`;

/** Starts miniupnpd with further lines of configuration. Returns the function that stops it. */
export async function startUpnp(
  dir: string,
  router: Machine,
  ...settings: string[]
): Promise<() => Promise<void>> {
  const file = join(dir, `${router.name}.conf`);
  writeFileSync(file, `${[...SETTINGS, ...settings].join('\n')}\n`);
  await router.shell(`echo '${CHAINS}' | nft -f -`);

  const child = router.start('miniupnpd', '-d', '-f', file, '-P', `${file}.pid`);
  await waitUntil(
    `${router.name} serves UPnP`,
    async () => {
      if (child.exitCode !== null) throw new Error(`miniupnpd exited with ${child.exitCode}`);
      return (await router.run('ss', '--udp', '--listening', '--numeric')).includes(':1900');
    },
    200,
  );
  return () => stopProgram(child, 'SIGTERM');
}

/** The forwards in the router's firewall, each as `PORT to HOST:PORT`. */
export async function listForwards(router: Machine): Promise<string[]> {
  const rules = await router.shell('nft list chain inet filter prerouting_miniupnpd');
  return [...rules.matchAll(/dport (\d+).* to (\S+)/g)].map(([, port, target]) => `${port} to ${target}`);
}
