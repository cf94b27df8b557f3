/** Folders that only their owner can enter. */
import { chmodSync, mkdirSync, statSync } from 'node:fs';

/** Creates or restricts a folder. One of another user, such as the root of a mounted volume, keeps its mode. */
export function makePrivateFolder(path: string): void {
  mkdirSync(path, { recursive: true });
  if (statSync(path).uid === process.getuid?.()) chmodSync(path, 0o700);
}
