/** The findings of `wattmesh doctor` about a running node's peers and seeds. */
import type { NetworkHealth } from '../../../daemon/rpc/schema/node.ts';
import { explainNoPeers, withoutPeerId } from '../../../daemon/warnings/network.ts';
import { type Finding, finding } from './checks.ts';

function checkPeers(network: NetworkHealth): Finding {
  if (network.peers > 0) return finding('peers', 'ok', `${network.peers} connected`);
  if (!network.needsPeers) return finding('peers', 'ok', "none needed: this is the chain's only miner");

  const { code, message, remedy } = explainNoPeers(network);
  return finding('peers', 'bad', `${message} (${code})`, remedy);
}

/** Unlike the warning, it allows no time for the first dials. A failing seed is a note: another may serve. */
export function checkNetwork(network: NetworkHealth | undefined): Finding[] {
  if (network === undefined)
    return [finding('peers', 'note', 'not checked: the node is too old', 'restart it')];

  const seeds = network.seeds.map(({ address, detail, remedy }) =>
    finding('seed', remedy === null ? 'ok' : 'note', `${withoutPeerId(address)}: ${detail}`, remedy),
  );
  return [checkPeers(network), ...seeds];
}
