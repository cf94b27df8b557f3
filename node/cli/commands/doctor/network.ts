/** The findings of `wattmesh doctor` about a running node's peers and seeds. */
import type { NetworkHealth } from '../../../daemon/rpc/schema/node.ts';
import { explainNoPeers, withoutPeerId } from '../../../daemon/warnings/network.ts';
import type { Finding } from './checks.ts';

function checkPeers(network: NetworkHealth): Finding {
  const name = 'peers';
  if (network.peers > 0) return { name, state: 'ok', detail: `${network.peers} connected`, remedy: null };
  if (!network.needsPeers)
    return { name, state: 'ok', detail: "none needed: this is the chain's only miner", remedy: null };

  const { code, message, remedy } = explainNoPeers(network);
  return { name, state: 'bad', detail: `${message} (${code})`, remedy };
}

/** Unlike the warning, it allows no time for the first dials. A failing seed is a note: another may serve. */
export function checkNetwork(network: NetworkHealth | undefined): Finding[] {
  if (network === undefined)
    return [
      { name: 'peers', state: 'note', detail: 'not checked: the node is too old', remedy: 'restart it' },
    ];

  const seeds = network.seeds.map(
    ({ address, detail, remedy }): Finding => ({
      name: 'seed',
      state: remedy === null ? 'ok' : 'note',
      detail: `${withoutPeerId(address)}: ${detail}`,
      remedy,
    }),
  );
  return [checkPeers(network), ...seeds];
}
