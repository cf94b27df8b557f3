/** Tells a folder from its copies, so that a copy does not take the original's processes for its own. */
import { realpathSync, statSync } from 'node:fs';
import * as z from 'zod';

const FolderIdentity = z.object({ path: z.string(), inode: z.string() });
const Stamped = z.object({ folder: FolderIdentity.optional() });

/** A renamed folder keeps its inode. The path serves on file systems whose inodes change. */
export function identifyFolder(dir: string): z.infer<typeof FolderIdentity> {
  const { dev, ino } = statSync(dir, { bigint: true });
  return { path: realpathSync(dir), inode: `${dev}:${ino}` };
}

/** Whether the record's `folder` field identifies another folder. Records of version 0.3 and earlier have none. */
export function isCopiedRecord(record: unknown, dir: string): boolean {
  const { folder } = Stamped.parse(record);
  if (folder === undefined) return false;

  const own = identifyFolder(dir);
  return folder.inode !== own.inode && folder.path !== own.path;
}
