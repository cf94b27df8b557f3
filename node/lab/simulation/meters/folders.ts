/** The folders that simulated meters do not outlive. */
import { existsSync } from 'node:fs';
import { createFolder, watchFolder } from '../../../platform/files/folder-watch.ts';
import type { WattmeshError } from '../../../platform/util/errors.ts';
import type { SimulateMetersArguments } from './interface.ts';

/** Creates the state folder, and watches it and the homes' folder. Returns the function that ends the watch. */
export function watchMeterFolders(
  { testnet, dataDir, state }: SimulateMetersArguments,
  onGone: (error: WattmeshError) => void,
): () => void {
  const homes = testnet ?? dataDir;

  // A mistyped folder was never there. Reading the homes then names what is missing.
  if (homes !== undefined && !existsSync(homes)) return () => {};

  const unwatchHomes = homes === undefined ? undefined : watchFolder(homes, onGone);

  if (state !== undefined) createFolder(state);
  const unwatchState = state === undefined ? undefined : watchFolder(state, onGone);

  return () => {
    unwatchHomes?.();
    unwatchState?.();
  };
}
