/** Reads the description of the testnet that a node belongs to. */
import { resolve } from 'node:path';
import * as z from 'zod';
import { manifestPath, parseManifestAs } from '../../inputs/community/folder.ts';
import { Manifest } from '../../inputs/community/manifest.ts';
import { parseManifest } from '../../inputs/community/manifest-file.ts';
import { type TestnetDescription, testnetFilePath } from '../../inputs/community/testnet-file.ts';
import { MAX_BYTES, readTextFile } from '../../platform/files/read-file.ts';

const Description = z.object({
  manifest: Manifest,
  urls: z.array(z.url()),
  metersUrl: z.url().nullable(),
  steps: z.int().min(1).optional(),
});

/** `lab` is the node's setting. Full nodes only. Throws MANIFEST_DAMAGED. */
export function readDescription(dataDir: string, lab: string | null): TestnetDescription {
  const path = lab === null ? testnetFilePath(dataDir) : manifestPath(resolve(dataDir, lab));
  const text = readTextFile(path, MAX_BYTES.document);
  if (lab === null) return parseManifestAs(Description, text, path);

  const manifest = parseManifest(text, path);
  return {
    manifest,
    urls: manifest.nodes.map(({ rpcPort }) => `http://127.0.0.1:${rpcPort}`),
    metersUrl: null,
    steps: manifest.reportSteps,
  };
}
