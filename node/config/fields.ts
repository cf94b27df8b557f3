/** Field schemas shared by the sections of `node.json`. */
import * as z from 'zod';
import { holdsUser } from '../util/addresses.ts';

export const port = z.int().min(0).max(65_535);
export const uint32 = z.int().min(0).max(0xffff_ffff);

/** Refuses an address with a user or a password in it; the remedy says where they belong. */
export const withoutUser = (remedy: string) =>
  z.refine<string>((address) => !holdsUser(address), {
    message: 'a user or a password does not belong into an address, which is shown and logged',
    params: { remedy },
  });
