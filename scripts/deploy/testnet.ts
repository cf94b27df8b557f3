/** A testnet's description, as the services of a Compose project receive it. */
import { basename, dirname, relative, resolve, sep } from 'node:path';
import yargs from 'yargs';
import { readDescription } from '../../node/cli/commands/testnet/description.ts';
import { withRunFlags } from '../../node/cli/run-flags.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { listOptions, spellFlag } from '../../node/inputs/community/run-option-lists.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import { planTestnet } from '../../testnet/setup/description.ts';

export interface ComposeFolders {
  /** Where the Compose file is written. */
  out: string;
  /** The checkout, from which the image is built. */
  root: string;
}

export interface ComposeTestnet {
  manifest: Manifest;
  /** Each given option as a shell word, by its name. */
  words: ReadonlyMap<string, string>;
  /** Read-only mounts of the files that the options name. */
  mounts: readonly string[];
  /** Path from the Compose file to the checkout. */
  context: string;
}

const OPTIONS = listOptions('testnet folder');
export const DESCRIPTION_FLAGS: readonly string[] = OPTIONS.map(({ name }) => spellFlag(name));

const DEFAULT_FOLDERS: ComposeFolders = { out: 'testnet/deploy/compose', root: '.' };

/** Compose reads `$` as the start of a variable. */
const escapeDollars = (text: string): string => text.replaceAll('$', '$$$$');

/** Checks the description as `testnet run` does. Throws USAGE, and the errors of the files that it names. */
export async function readComposeTestnet(
  flags: Record<string, string>,
  { out, root }: ComposeFolders = DEFAULT_FOLDERS,
): Promise<ComposeTestnet> {
  const parser = yargs(Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)).fail(
    (message, error) => {
      throw error ?? usageError(message, 'See: wattmesh testnet run --help');
    },
  );
  const description = await readDescription(await withRunFlags(parser, 'testnet folder').parseAsync());
  const manifest = await planTestnet(description, { timeMs: 0 });

  const fromOut = (path: string) => relative(resolve(out), resolve(path)).split(sep).join('/');
  const fileFlags = OPTIONS.filter(
    ({ name, file }) => file && (name !== 'policy' || manifest.policyFile),
  ).map(({ name }) => spellFlag(name));
  const mounts: string[] = [];
  const words = new Map<string, string>();
  for (const [flag, given] of Object.entries(flags)) {
    const isFile = fileFlags.includes(flag);
    const value = isFile ? `/inputs/${flag}/${basename(given)}` : given;
    words.set(flag, escapeDollars(`--${flag}=${shellWord(value)}`));

    // A community file needs the data files in its folder.
    const [source, target] = flag === 'community' ? [dirname(given), dirname(value)] : [given, value];
    if (isFile) mounts.push(escapeDollars(`./${fromOut(source)}:${target}:ro`));
  }
  return { manifest, words, mounts, context: fromOut(root) || '.' };
}
