/** Folders that only their owner can enter. */
import { chmodSync, statSync } from 'node:fs';
import { createFolder } from './folder-watch.ts';

/** Creates or restricts a folder. One of another user, such as the root of a mounted volume, keeps its mode. */
export function makePrivateFolder(path: string): void {
  createFolder(path);
  if (statSync(path).uid === process.geteuid?.()) chmodSync(path, 0o700);
}
