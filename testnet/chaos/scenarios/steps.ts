/** Steps that several scenarios share. */
import { readFileSync } from 'node:fs';
import { nodeFolder } from '../../../node/inputs/community/folder.ts';
import { dataFolder } from '../../../node/inputs/config/data-folder.ts';
import { writeFileAtomic } from '../../../node/platform/files/atomic-write.ts';
import type { ScenarioNet } from '../../kit/interface.ts';
import { overrideSettings } from '../../setup/node-settings.ts';
import type { ChaosContext } from '../scenario.ts';

/** The settings last until the node's next start, at the latest that after the scenario. */
export async function restartWith(
  net: ScenarioNet,
  context: ChaosContext,
  name: string,
  settings: object,
): Promise<void> {
  const path = dataFolder(nodeFolder(net.dir, name)).config;
  const original = readFileSync(path, 'utf8');

  await net.stop(name);
  context.restartAfterwards(name);

  overrideSettings(net.dir, name, settings);
  try {
    await net.start(name);
  } finally {
    writeFileAtomic(path, original);
  }
}
