/** Ten in-process peers that serve a long chain; some stall or send wrong blocks. */
import { randomBytes } from 'node:crypto';
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import { genesisRoot } from '../../node/chain/consensus/genesis.ts';
import { decode, encode } from '../../node/chain/protocol/codec.ts';
import { genesisFromJson } from '../../node/chain/protocol/genesis-file.ts';
import type { Signer } from '../../node/chain/protocol/signing.ts';
import { Genesis } from '../../node/chain/protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  PROTOCOLS,
  type Protocol,
  TOPICS,
} from '../../node/chain/protocol/wire.ts';
import { createRuntime, MAX_RESPONSE_BYTES, type Runtime } from '../../node/daemon/host/runtime.ts';
import { createRoster, type RosterChain } from '../../node/daemon/setup/admission/roster.ts';
import { readChain } from '../../node/daemon/store/chain/open-chain.ts';
import { genesisAnchorOf } from '../../node/daemon/store/chain/restore.ts';
import { loadVerifier } from '../../node/platform/crypto/ed25519.ts';
import { identityFromSeed } from '../../node/platform/p2p/identity.ts';
import type { Membership, Network } from '../../node/platform/p2p/interface.ts';
import { createNetwork } from '../../node/platform/p2p/network.ts';
import { openLevelStore } from '../../node/platform/storage/level-store.ts';
import type { LongChain } from './long-chain.ts';

const PEERS = 10;
const SILENT = pino({ level: 'silent' });
const MAX_REQUEST_BYTES = 16_384;

type Answer = (
  runtime: Runtime,
  asked: { protocol: Protocol; bytes: Uint8Array },
) => Promise<Uint8Array | null>;

const honestly: Answer = (runtime, asked) => runtime.answer({ from: 'the new node', ...asked });
/** Advertises its chain but never serves it. */
const stall: Answer = (runtime, asked) =>
  asked.protocol === 'status' ? honestly(runtime, asked) : new Promise(() => {});
/** Responds with other blocks than those requested. */
const lie: Answer = async (runtime, asked) => {
  if (asked.protocol !== 'blocks') return honestly(runtime, asked);
  const ids = [...decode(BlocksRequest, asked.bytes)!].reverse();
  return ids.length < 2
    ? encode(BlocksAnswer, [])
    : honestly(runtime, { ...asked, bytes: encode(BlocksRequest, ids) });
};
/** Indexed by peer; the remaining peers are honest. */
const BAD: readonly Answer[] = [stall, lie, stall];

export interface Peers {
  addresses: string[];
  honestAddresses: string[];
  height: number;
  /** Number of header and transaction signatures in the chain. */
  signatures(): Promise<number>;
  /** Encoded size of its blocks. */
  blockBytes(): Promise<number>;
  stop(): Promise<void>;
}

/** Opens a copy of the chain in `dir`; three of the ten peers are faulty. */
export async function startPeers(long: LongChain, dir: string): Promise<Peers> {
  const document = genesisFromJson(readFileSync(long.genesis, 'utf8'));
  const { genesis } = document;
  const folder = join(dir, 'peers');
  cpSync(long.store, folder, { recursive: true });
  const raw = await openLevelStore(folder, { log: SILENT });
  const rules = { genesis, genesisRoot: genesisRoot(genesis), verifier: loadVerifier().verifier };
  const given = { rules, beginning: genesisAnchorOf(document), miner: null, mining: false, randomSeed: 1n };
  const { core, store } = await readChain(raw, given);
  const networks: Network[] = [];
  const unused = () => {};
  const runtime = createRuntime({
    core,
    store,
    miner: null,
    log: SILENT,
    onNotice: unused,
    onRepaired: unused,
    onRestart: unused,
    onFatal: unused,
    // The core has no peers: it only serves requests.
    network: {} as Network,
  });
  for (let i = 0; i < PEERS; i++) {
    const membership = long.signers ? buildMembership(core.chain, long.signers[i]!) : null;
    const network = await createPeer(core.chain.genesis.idHex, membership, (asked) =>
      (BAD[i] ?? honestly)(runtime, asked),
    );
    await network.start();
    networks.push(network);
  }
  const blocks = async function* () {
    for (let height = 1; height <= core.chain.tip().height; height++) {
      yield (await store.block(height, core.chain.mainChainAt(height)!.id))!;
    }
  };
  const addresses = networks.map((network) => network.addresses()[0]!);
  return {
    addresses,
    honestAddresses: addresses.slice(BAD.length),
    height: core.chain.tip().height,
    async signatures() {
      let count = 0;
      for await (const { transactions } of blocks()) {
        count += 1 + transactions.reduce((sum, { signatures }) => sum + signatures.length, 0);
      }
      return count;
    },
    async blockBytes() {
      let bytes = 0;
      for await (const block of blocks()) bytes += encode(BlocksAnswer, [block]).length - 4;
      return bytes;
    },
    async stop() {
      await Promise.all(networks.map((network) => network.stop()));
      await runtime.stop();
      await raw.close();
    },
  };
}

function buildMembership(chain: RosterChain, signer: Signer): Membership {
  return {
    genesisRoot: chain.rules.genesisRoot,
    genesisBytes: Genesis.serialize(chain.rules.genesis),
    signers: [signer],
    verifier: chain.rules.verifier,
    statusOf: createRoster(chain),
    work: () => chain.tip().work,
    downloadProtocols: PROTOCOLS,
    answerApplicant: async () => null,
  };
}

async function createPeer(
  genesisHex: string,
  membership: Membership | null,
  answer: (asked: { protocol: Protocol; bytes: Uint8Array }) => Promise<Uint8Array | null>,
): Promise<Network> {
  const { privateKey } = identityFromSeed(new Uint8Array(randomBytes(32)));
  return createNetwork(
    {
      privateKey,
      membership,
      listen: '/ip4/127.0.0.1/tcp/0',
      seeds: [],
      chain: genesisHex.slice(0, 16),
      topics: TOPICS,
      protocols: PROTOCOLS.map((name) => ({
        name,
        maxRequestBytes: MAX_REQUEST_BYTES,
        maxResponseBytes: MAX_RESPONSE_BYTES,
      })),
      maxMessageBytes: MAX_RESPONSE_BYTES,
      // These peers need to connect only to the new node, not to each other.
      targetPeers: 1,
      addressBook: { load: () => [], save: () => {} },
      log: () => {},
      now: Date.now,
    },
    {
      onMessage: () => {},
      onRequest: ({ protocol, bytes }) => answer({ protocol: protocol as Protocol, bytes }),
      onPeerUp: () => {},
      onPeerDown: () => {},
    },
  );
}
