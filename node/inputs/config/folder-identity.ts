/** Tells a folder from its copies, so that a copy does not take the original's processes for its own. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import * as z from 'zod';

export const FolderIdentity = z.object({ path: z.string(), inode: z.string() });
const Stamped = z.object({ folder: FolderIdentity.optional() });

function readInode(dir: string): string {
  const { dev, ino } = statSync(dir, { bigint: true });
  return `${dev}:${ino}`;
}

/** A renamed folder keeps its inode. The path serves on file systems whose inodes change. */
export function identifyFolder(dir: string): z.infer<typeof FolderIdentity> {
  return { path: realpathSync(dir), inode: readInode(dir) };
}

/**
 * Whether `dir` is a copy of `original`, which must still be in its place. A container's volume has another path on
 * the host, and perhaps another inode, but the host has no such original.
 */
export function isCopyOf(original: z.infer<typeof FolderIdentity>, dir: string): boolean {
  if (readInode(dir) === original.inode) return false;
  return existsSync(original.path) && readInode(original.path) === original.inode;
}

/** Whether the record's `folder` field identifies another folder. Records of version 0.3 and earlier have none. */
export function isCopiedRecord(record: unknown, dir: string): boolean {
  const { folder } = Stamped.parse(record);
  return folder !== undefined && folder.inode !== readInode(dir) && folder.path !== realpathSync(dir);
}
