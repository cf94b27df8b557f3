/** Counts the situations of later versions and upgrades that a run actually reached. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { isLight, type Observer } from '../engine/world.ts';

export const MINER_SITUATIONS = ['miner-handovers', 'queued-miner-changes', 'recoveries'] as const;

export const SITUATIONS = [
  'version-6-blocks',
  'version-7-blocks',
  'upgrades-from-6-to-7',
  'upgrades-from-5-to-7',
  'levies',
  'fully-netted-steps',
  'long-outages',
  'activations',
  'late-activations',
  'activations-in-partition',
  'activations-reorganised',
  'returns-to-version-5',
  'crashes-before-activation-final',
  'restarts-behind-activation',
  'pruned-restarts-after-activation',
  'admissions',
  'departures',
  'restarts-from-archive',
  'deep-forks',
  'dead-blocks-omitted',
  'light-restarts',
  'light-transactions',
  ...MINER_SITUATIONS,
] as const;
export type Coverage = Record<(typeof SITUATIONS)[number], number>;

export function noCoverage(): Coverage {
  return Object.fromEntries(SITUATIONS.map((name) => [name, 0])) as Coverage;
}

const versionOf = (node: HeaderNode): number => node.signed.header.body.version;
const isActivation = (node: HeaderNode): boolean => versionOf(node) > versionOf(node.parent!);

/** Wraps the observer of an upgrading chain to count the faults that coincide with the activation. */
export function countActivations(
  observer: Observer,
  coverage: Coverage,
  isPartitioned: () => boolean,
): Observer {
  const activations = new Set<string>();
  const undone = new Set<string>();
  const crashed = new Set<number>();

  return {
    ...observer,
    onNotice(machine, notice) {
      observer.onNotice?.(machine, notice);
      if (notice.type !== 'tip' || isLight(machine)) return;

      for (const { node } of notice.connected) {
        if (!isActivation(node) || activations.has(node.idHex)) continue;
        activations.add(node.idHex);
        coverage.activations++;
        if (isPartitioned()) coverage['activations-in-partition']++;
      }

      const left = notice.disconnected.find(({ node }) => activations.has(node.idHex))?.node;
      if (left === undefined) return;
      coverage['activations-reorganised'] = undone.add(left.idHex).size;
      if (versionOf(machine.core!.chain.tip()) === 5) coverage['returns-to-version-5']++;
    },
    onCrash(machine, mode) {
      observer.onCrash?.(machine, mode);
      const { chain } = machine.core!;
      if (versionOf(chain.tip()) > versionOf(chain.final())) crashed.add(machine.index);
    },
    onBoot(machine, loaded) {
      observer.onBoot?.(machine, loaded);
      if (activations.size === 0) return;

      // Counted at the restart: a node that stays down tests nothing.
      if (crashed.delete(machine.index)) coverage['crashes-before-activation-final']++;

      const { chain } = machine.core!;
      if (versionOf(chain.tip()) === 5) coverage['restarts-behind-activation']++;
      else if (chain.baseHeight() > 0) coverage['pruned-restarts-after-activation']++;
    },
  };
}
