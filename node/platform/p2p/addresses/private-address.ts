/** Addresses that cannot be dialled from the internet. */
import { BlockList, isIP } from 'node:net';

const PRIVATE_RANGES = new BlockList();
for (const range of [
  '10.0.0.0/8',
  '100.64.0.0/10',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/29',
  '192.168.0.0/16',
]) {
  const [network, bits] = range.split('/');
  PRIVATE_RANGES.addSubnet(network!, Number(bits));
}
PRIVATE_RANGES.addSubnet('fc00::', 7, 'ipv6');
PRIVATE_RANGES.addSubnet('fe80::', 10, 'ipv6');

const LOCAL_NAME = /^[^.]+$|\.(?:local|lan|internal|home\.arpa|fritz\.box)$/i;

/** Whether a multiaddress names a host in a home's or a provider's own network. Loopback does not count. */
export function isPrivateAddress(address: string): boolean {
  const host = address.split('/')[2] ?? '';
  const family = isIP(host);
  if (family === 0) return host !== 'localhost' && LOCAL_NAME.test(host);
  return PRIVATE_RANGES.check(host, family === 4 ? 'ipv4' : 'ipv6');
}
