/** Which homes of a simulation or testnet run a controller plug-in. */
import { resolve } from 'node:path';
import * as z from 'zod';
import { accountFromName, accountName } from '../../chain/protocol/accounts.ts';
import { usageError } from '../../platform/util/usage-error.ts';

export const ControllerChoice = z.strictObject({
  /** An absolute path. */
  file: z.string(),
  /** Null: all homes. */
  members: z.array(z.int().min(0)).nullable(),
});
export type ControllerChoice = z.infer<typeof ControllerChoice>;

export function isControlled(choice: ControllerChoice | undefined, member: number | null): boolean {
  return choice !== undefined && member !== null && (choice.members?.includes(member) ?? true);
}

function unknownHome(name: string): Error {
  return usageError(
    `the controller's member "${name}" is not a home of this community`,
    'use a name from the community file, or a member ID such as p-0003; IDs start at p-0000',
  );
}

/** Each of `members` is a name out of `names`, an ID, or a list of those with commas. Throws USAGE. */
export function chooseController(
  file: string,
  members: readonly string[] | undefined,
  names: readonly string[],
): ControllerChoice {
  const find = (text: string): number[] => {
    const name = text.normalize().trim();
    const named = names.findIndex((own) => own.normalize().trim() === name);
    const member = named >= 0 ? named : accountFromName(name);
    if (member !== null) return [member];
    if (!name.includes(',')) throw unknownHome(name);
    return name.split(',').flatMap(find);
  };

  const chosen = members && [...new Set(members.flatMap(find))].sort((a, b) => a - b);
  return { file: resolve(file), members: chosen ?? null };
}

/** Throws USAGE. */
export function requireControlledHomes(
  choice: ControllerChoice | undefined,
  isHome: (member: number) => boolean,
): void {
  const unknown = choice?.members?.find((member) => !isHome(member));
  if (unknown !== undefined) throw unknownHome(accountName(unknown));
}
