/** Field schemas shared by the sections of `node.json`. */
import { isIP } from 'node:net';
import * as z from 'zod';
import { holdsUser } from '../../platform/util/addresses.ts';
import { canonicalHost } from '../../platform/util/hosts.ts';

export const port = z.int().min(0).max(65_535);
export const uint32 = z.int().min(0).max(0xffff_ffff);

/** Refuses an address with a user or a password in it; the remedy says where they belong. */
export const withoutUser = (remedy: string) =>
  z.refine<string>((address) => !holdsUser(address), {
    message: 'addresses are displayed and logged, so they must not contain credentials',
    params: { remedy },
  });

const isHostName = (host: string): boolean => /^[^\s:/@[\]]*$/.test(host) && URL.canParse(`http://${host}`);

/** An IP address or a host name to listen on. Empty text means all interfaces. */
export const listenHost = z
  .string()
  .overwrite(canonicalHost)
  .refine((host) => host === '' || isIP(host) !== 0 || isHostName(host), {
    message: 'expected an IPv4 address, an IPv6 address or a host name',
    params: { remedy: 'give the host without a scheme or port, such as 127.0.0.1, ::1 or localhost' },
  });
