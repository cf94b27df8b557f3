/** `testnet up --meter`: members that read the user's own device instead of a simulated home. */

import { accountName } from '../../node/chain/protocol/accounts.ts';
import { nodeFolder } from '../../node/inputs/community/folder.ts';
import type { Manifest } from '../../node/inputs/community/manifest.ts';
import { MeterConfig } from '../../node/inputs/config/metering-config.ts';
import type { WattmeshError } from '../../node/platform/util/errors.ts';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import type { Testnet } from './state.ts';

function invalidMeterError(option: string, cause: string): WattmeshError {
  return usageError(
    `--meter ${option}: ${cause}`,
    'use --meter NODE=PAYLOAD[:DEVICE] once per node, for example --meter n03=tasmota:kitchen',
  );
}

/** Applies `NODE=PAYLOAD[:DEVICE]` options to a manifest. Throws USAGE. */
export function withOwnMeters(manifest: Manifest, options: readonly string[]): Manifest {
  const nodes = manifest.nodes.map((node) => ({ ...node }));
  const seen = new Set<string>();
  for (const option of options) {
    const [, name, payload, device = null] = /^([^=]+)=([^:]+)(?::(.+))?$/.exec(option) ?? [];
    if (name === undefined || payload === undefined) throw invalidMeterError(option, 'expected NODE=PAYLOAD');

    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined || node.member === null)
      throw invalidMeterError(option, `unknown member node ${name}`);
    if (!node.roles.includes('prosumer'))
      throw invalidMeterError(option, `${name} only mines and has no household`);
    if (seen.has(name)) throw invalidMeterError(option, `${name} already has a meter`);
    seen.add(name);

    node.meter = { id: accountName(node.member), payload, device };
    const issue = MeterConfig.safeParse(node.meter).error?.issues[0];
    if (issue !== undefined) throw invalidMeterError(option, `${issue.path.join('.')}: ${issue.message}`);
  }

  return { ...manifest, nodes };
}

/** Connection details for each attached device. */
export function ownMeterLines({ dir, manifest }: Testnet): string[] {
  return manifest.nodes.flatMap(({ name, meter, mqttPort }) =>
    meter === undefined
      ? []
      : [
          `Meter of ${name}: mqtt://127.0.0.1:${mqttPort}, user ${meter.id}, device ${meter.device ?? meter.id}`,
          `  Password: wattmesh meters password ${meter.id} --data-dir ${shellWord(nodeFolder(dir, name))}`,
        ],
  );
}
