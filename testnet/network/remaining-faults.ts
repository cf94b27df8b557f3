/** The faults that a testnet's records show, each with the command that ends it. */

import { listLocalTestnet } from '../../node/daemon/testnet-support/listing.ts';
import { METERS } from '../../node/inputs/community/folder.ts';
import { listNames } from '../../node/platform/util/list-names.ts';
import { hasMeters, runningMeters } from '../launcher/meters.ts';
import { runningNodes, type Testnet } from '../launcher/state.ts';
import { describeBanSplit } from './sides.ts';

export interface RemainingFault {
  fault: string;
  command: string;
}

export function listRemainingFaults({ dir, manifest }: Testnet): RemainingFault[] {
  const { nodes, faults } = listLocalTestnet(dir);
  const running = runningNodes(dir, manifest);
  const describe = (state: string, verb: string, names: string[]): RemainingFault[] => {
    const fault = `${listNames(names)} ${names.length === 1 ? 'is' : 'are'} ${state}`;
    return names.length === 0 ? [] : [{ fault, command: `wattmesh testnet ${verb} ${names.join(' ')}` }];
  };

  const down = nodes.flatMap(({ name }) => (running.has(name) ? [] : name));
  if (hasMeters(manifest) && runningMeters(dir) === null) down.push(METERS);

  const rules = new Set(
    Object.values(faults.links)
      .flat()
      .flatMap(({ name }) => (name === 'guests' ? [] : name)),
  );
  const banSplit = describeBanSplit({ dir, manifest });

  return [
    ...describe('down', 'start', down),
    ...describe(
      'paused',
      'resume',
      nodes.flatMap(({ name, paused }) => (paused ? name : [])),
    ),
    ...(rules.size === 0
      ? []
      : [{ fault: `links have faults (${[...rules].join(', ')})`, command: 'wattmesh testnet heal' }]),
    ...(banSplit === null ? [] : [banSplit]),
    ...Object.keys(faults.skewsMs).map((name) => ({
      fault: `the clock of ${name} is skewed`,
      command: `wattmesh testnet skew ${name} 0`,
    })),
  ];
}

export function formatRemainingFault({ fault, command }: RemainingFault): string {
  return `${fault}; to undo: ${command}`;
}
