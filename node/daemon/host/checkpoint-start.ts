/** Downloads a checkpoint before the node is assembled, over an outbound-only network of its own. */
import { setTimeout as sleep } from 'node:timers/promises';
import { resolveAddressOptions } from '../../platform/p2p/addresses/listen-address.ts';
import { identityFromSeed } from '../../platform/p2p/identity.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { createNetwork } from '../../platform/p2p/network.ts';
import { fromHex } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { VERSION } from '../../platform/util/version.ts';
import { joinFromCheckpoint } from '../store/chain/checkpoint/join.ts';
import { connectedPeers } from '../store/chain/peer-requests.ts';
import { accessOf, admissionOf } from './admission.ts';
import { isLight, type LiveNode } from './assembly.ts';
import { limitsOf } from './peer-handlers.ts';

const PEER_POLL_MS = 100;
const RETRY_MS = 3000;

type EmptyNode = Pick<LiveNode, 'assembly' | 'chain'>;

/**
 * Downloads the checkpoint from the seeds into the store. Retries indefinitely, and reports each reason for waiting
 * once.
 */
export async function startFromCheckpoint(node: EmptyNode, checkpoint: string): Promise<void> {
  const { config, folder, log, options } = node.assembly;
  if (config.p2p.seeds.length === 0) {
    throw new WattmeshError({
      code: 'JOIN_ADDRESS',
      message: 'chain.checkpoint is set, but p2p.seeds is empty',
      remedy: `add the address of a full node to ${folder.config}`,
    });
  }

  const joiner = { store: node.chain.store.raw, chain: node.chain.core.chain, isLight: isLight(config) };
  const reported = new Set<string>();
  const report = (message: string): void => {
    if (reported.has(message)) return;
    reported.add(message);
    log.info(message);
    options.onWaiting?.(message);
  };

  const network = await createDownloadNetwork(node);
  await network.start();
  try {
    report('connecting to p2p.seeds to download the checkpoint');

    for (;;) {
      const peers = connectedPeers(network, log);
      for (const ask of peers) {
        const reason = await joinFromCheckpoint(joiner, checkpoint, ask);
        if (reason === null) return report('checkpoint verified; older blocks are not stored');
        report(`waiting for the checkpoint: ${reason}`);
      }

      if (network.isRefused?.()) report('waiting for the checkpoint: peers refuse this node as a non-member');
      await sleep(peers.length === 0 ? PEER_POLL_MS : RETRY_MS);
    }
  } finally {
    await network.stop();
  }
}

async function createDownloadNetwork(node: EmptyNode): Promise<Network> {
  const { config, keys, log } = node.assembly;
  const { privateKey, peerId } = identityFromSeed(fromHex(keys.peer)!);
  const runtime = (): never => {
    throw new Error('a node that downloads its checkpoint takes no transactions');
  };
  const { membership } = accessOf({ ...node, runtime }, peerId, null);
  return createNetwork(
    {
      privateKey,
      ...(await resolveAddressOptions({ ...config.p2p, listen: false, announce: [] })),
      ...(membership === undefined ? {} : { membership }),
      ...admissionOf(config),
      chain: node.chain.core.chain.genesis.idHex.slice(0, 16),
      topics: [],
      protocols: [],
      askedProtocols: ['checkpoint', 'headers', 'snapshot'].map(limitsOf),
      maxMessageBytes: node.chain.document.genesis.params.maxBlockBytes,
      targetPeers: config.p2p.targetPeers,
      addressBook: { load: () => [], save: () => {} },
      log: (level, message, fields) => log[level](fields, message),
      agent: `wattmesh/${VERSION} ${config.name}`,
    },
    { onPeerUp: () => {}, onPeerDown: () => {}, onMessage: () => {}, onRequest: async () => null },
  );
}
