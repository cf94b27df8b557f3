/** The composition root of the daemon: one process, one node. Started in this order, stopped in the reverse. */
import { randomBytes } from 'node:crypto';
import { lacksState, unready } from '../api/readiness.ts';
import { dataFolder } from '../config/data-folder.ts';
import { readNodeConfig } from '../config/layers.ts';
import type { NodeConfig, NodeKeys } from '../config/node-config.ts';
import type { Notice } from '../core/events.ts';
import { loadVerifier, signerFromSeed } from '../crypto/ed25519.ts';
import { installHasher } from '../crypto/hasher.ts';
import { createLogger, type Logger } from '../log/logger.ts';
import { createMiner, type Miner } from '../miner/miner.ts';
import { identityFromSeed } from '../p2p/identity.ts';
import type { Network } from '../p2p/interface.ts';
import { addressOptions } from '../p2p/listen-address.ts';
import { createNetwork } from '../p2p/network.ts';
import { kindOf, transactionIdHex } from '../protocol/codec.ts';
import type { Signer, Verifier } from '../protocol/signing.ts';
import { MAX_ANSWER_BYTES, TOPICS, type Topic } from '../protocol/wire.ts';
import { openDroppedFile } from '../services/chain/dropped-file.ts';
import { encodeOffer } from '../services/chain/genesis-offer.ts';
import { createHistory } from '../services/chain/history.ts';
import { type OpenChain, openChain } from '../services/chain/open-chain.ts';
import { createRepair, type Repair } from '../services/chain/repair.ts';
import { holdAccount } from '../services/keys/account-key.ts';
import { readNodeKeys } from '../services/keys/keys-file.ts';
import { openLightChain } from '../services/light/open-light-chain.ts';
import { verifyHeaders } from '../services/light/verify.ts';
import { createHouseholdFile } from '../services/member/household-file.ts';
import { createLiveMember, type LiveMember, NEGOTIATION, topicsOf } from '../services/member/live-member.ts';
import { withMember } from '../services/member/member-services.ts';
import { calendarNow, type Metering, startMetering } from '../services/member/metering.ts';
import { openSealedOrders } from '../services/member/sealed-orders.ts';
import { withStrategyFile } from '../services/member/strategy-file.ts';
import type { NodeAccess } from '../services/node-access.ts';
import { openObservations } from '../services/oracle/source.ts';
import { addressesKey } from '../storage/layout.ts';
import { fromHex } from '../util/bytes.ts';
import { admissionOf } from './admission.ts';
import { createDevControls } from './dev-controls.ts';
import { createPeerSide, type PeerSide } from './peer-handlers.ts';
import { createRuntime, type Runtime } from './runtime.ts';
import { serveRpc } from './serve.ts';

export const VERSION = '0.1.0';

export interface StartOptions {
  dataDir: string;
  workerUrl: URL;
  /** Folder of the built dashboard; absent: none is served. */
  pagesDir?: string;
  /** Of the command line: negotiates instead of what the configuration says. */
  strategyFile?: string | undefined;
  /** Of the command line, `NAME=VALUE` each: before environment and file. */
  settings?: readonly string[];
  /** An operator asked this node to end. */
  onShutdown: () => void;
  /** Called when the node cannot go on, after it has stopped. */
  onFatal: (error: unknown) => void;
}

export interface RunningNode {
  readonly url: string;
  /** Writes into the node's log, with its stack, what ends the process. */
  logFatal(error: unknown): void;
  stop(): Promise<void>;
}

/** Starts a node from its data folder. Throws WattmeshErrors that name cause and remedy; what was started is stopped. */
export async function startNode(options: StartOptions): Promise<RunningNode> {
  const folder = dataFolder(options.dataDir);
  const given = { dataDir: folder.root, file: options.strategyFile };
  const layers = { path: folder.config, env: process.env, settings: options.settings ?? [] };
  const config = withStrategyFile(readNodeConfig(layers).config, given);
  const keys = await readNodeKeys(folder, config);
  const log = createLogger({ path: folder.log, level: config.log.level, node: config.name });
  const stack: { name: string; stop: () => unknown }[] = [];
  const unwind = async (): Promise<void> => {
    for (const { name, stop } of stack.splice(0).reverse()) {
      try {
        await stop();
      } catch (error) {
        log.error({ part: name, err: error }, 'a part did not stop cleanly');
      }
    }
  };
  try {
    const url = await assemble({ options, folder, config, keys, log, stack, unwind });
    return { url, stop: unwind, logFatal: (err) => log.fatal({ err }, 'the process cannot go on') };
  } catch (error) {
    log.fatal({ err: error }, 'the node cannot start');
    await unwind();
    throw error;
  }
}

interface Assembly {
  options: StartOptions;
  folder: ReturnType<typeof dataFolder>;
  config: NodeConfig;
  keys: NodeKeys;
  log: Logger;
  stack: { name: string; stop: () => unknown }[];
  unwind: () => Promise<void>;
}

const isLight = ({ roles }: NodeConfig): boolean => roles.includes('light');

const seedOf = (hex: string | null) => (hex === null ? null : signerFromSeed(fromHex(hex)!));

async function assemble(assembly: Assembly): Promise<string> {
  const { options, folder, config, keys, log, stack } = assembly;
  const hasher = await installHasher();
  const { name: verifierName, verifier } = loadVerifier();
  const randomSeed = BigInt(`0x${randomBytes(8).toString('hex')}`);
  const open = isLight(config) ? openLightChain : openChain;
  const chain = await open({ config, folder, account: seedOf(keys.account), verifier, randomSeed, log });
  stack.push({ name: 'store', stop: () => chain.store.raw.close() });
  const account = await takeAccount(assembly, chain.core);
  log.info({ hasher, verifier: verifierName, height: chain.core.chain.tip().height }, 'chain opened');

  const meter = seedOf(keys.meter);
  const clock = { skewMs: 0 };
  const metering = await openMetering(assembly, { chain, verifier, meter, clock });
  const node: LiveNode = {
    assembly,
    chain,
    member: createLiveMember({
      config,
      keys: { account, meter, oracle: seedOf(keys.oracle), feeder: seedOf(keys.feeder ?? null) },
      verifier,
      file: createHouseholdFile(folder.household),
      sealed: openSealedOrders(chain.document.genesis, folder.sealed),
      core: chain.core,
      network: () => network,
      submit: (transaction) => node.runtime.submit(transaction),
      nowMs: () => wallMs(node),
      log,
      metering,
      observations: await openFeeds(assembly, chain),
    }),
    history: createHistory(openDroppedFile(folder.dropped, log)),
    repair: createRepair(chain, {
      core: chain.core,
      store: chain.store,
      log,
      dispatch: (event) => node.runtime.dispatch(event),
    }),
    runtime: null as unknown as Runtime,
    side: createPeerSide({ config, chain, log, runtime: () => node.runtime, network: () => network }),
    clock,
    onTip: () => {},
  };
  const miner = config.roles.includes('miner') ? createWorkerMiner(node, options.workerUrl) : null;
  const network = await createPeerNetwork(node, identityFromSeed(fromHex(keys.peer)!));
  stack.push({ name: 'member', stop: () => node.member.stop() });
  node.runtime = createRuntime({
    core: chain.core,
    store: chain.store,
    network,
    miner,
    log,
    wallMs: () => wallMs(node),
    onNotice: (notice) => onNotice(node, notice),
    onRepaired: node.repair.onRepaired,
    onFatal: (error) => fail(node, error),
  });
  stack.push({ name: 'runtime', stop: () => node.runtime.stop() });
  await network.start();
  stack.push({ name: 'network', stop: () => network.stop() });
  stack.push({ name: 'light nodes', stop: () => node.side.stop() });
  const regulator = seedOf(keys.regulator);
  const url = await serve(node, {
    network,
    miner,
    account,
    ...(meter === null ? {} : { meterKey: meter.publicKey }),
    ...(regulator === null ? {} : { regulator }),
    ...(metering === null ? {} : { metering }),
  });
  if (miner !== null) {
    await miner.start();
    stack.push({ name: 'miner', stop: () => miner.stop() });
  }
  node.runtime.dispatch({ type: 'wake' });
  node.repair.start();
  stack.push({ name: 'repair', stop: () => node.repair.stop() });
  return url;
}

/** Null: this node signs for nobody. */
async function takeAccount({ keys, stack }: Assembly, core: OpenChain['core']): Promise<Signer | null> {
  const next = seedOf(keys.nextAccount ?? null);
  const { account, release } = await holdAccount(core, seedOf(keys.account), next);
  stack.push({ name: 'account key', stop: release });
  return account;
}

/** Null: this node is no oracle. */
function openFeeds({ config, folder, log, stack }: Assembly, { document }: OpenChain) {
  const looking = new AbortController();
  stack.push({ name: 'feeds', stop: () => looking.abort() });
  return openObservations({
    config,
    genesis: document.genesis,
    cacheDir: folder.weather,
    log,
    signal: looking.signal,
    nowMs: Date.now,
  });
}

/** Null: the configuration has no metering. */
async function openMetering(
  { config, folder, keys, log, stack }: Assembly,
  given: { chain: OpenChain; verifier: Verifier; meter: Signer | null; clock: { skewMs: number } },
): Promise<Metering | null> {
  const { genesis } = given.chain.document;
  const { stepNominalMs, stepMs } = genesis.params;
  const metering = await startMetering({
    config,
    keys,
    log,
    version: VERSION,
    verifier: given.verifier,
    dataDir: folder.root,
    readingsDir: folder.readings,
    meterKey: given.meter?.publicKey ?? null,
    nowMs: () => calendarNow(genesis, Date.now() + given.clock.skewMs),
    speed: stepNominalMs / stepMs,
  });
  if (metering !== null) stack.push({ name: 'metering', stop: () => metering.stop() });
  return metering;
}

interface LiveNode {
  assembly: Assembly;
  chain: OpenChain;
  member: LiveMember;
  history: ReturnType<typeof createHistory>;
  repair: Repair;
  runtime: Runtime;
  side: PeerSide;
  clock: { skewMs: number };
  onTip: (notice: Extract<Notice, { type: 'tip' }>) => void;
}

const wallMs = ({ clock }: LiveNode): number => Date.now() + clock.skewMs;

function createWorkerMiner(node: LiveNode, workerUrl: URL): Miner {
  const { config, log } = node.assembly;
  const { hashUnit } = node.chain.document.genesis.params;
  return createMiner({
    workerUrl,
    hashesPerSecond: Math.round(config.mining.hashPower * hashUnit),
    randomBytes: (length) => randomBytes(length),
    now: () => wallMs(node),
    onFound: (found) => node.runtime.dispatch({ type: 'mined', ...found }),
    onError: (error) => log.error({ err: error }, 'miner'),
  });
}

/** The genesis for who wants to join; a community that is too large for it is joined with a copy of the file. */
function offerOf({ assembly, chain }: LiveNode): Uint8Array | null {
  const offer = encodeOffer(chain.document);
  if (offer === null) assembly.log.warn('the genesis is too large to be given to peers');
  return offer;
}

async function createPeerNetwork(node: LiveNode, identity: { privateKey: Uint8Array }): Promise<Network> {
  const { config, log } = node.assembly;
  const { core, store, document } = node.chain;
  const addressKey = addressesKey();
  const saved = await store.raw.get(addressKey).catch((error: unknown) => {
    log.warn({ err: error }, 'the address book is damaged and starts anew');
    return null;
  });
  return createNetwork(
    {
      privateKey: identity.privateKey,
      ...(await addressOptions(config.p2p)),
      chain: core.chain.genesis.idHex.slice(0, 16),
      ...node.side.options,
      topics: [...node.side.options.topics, ...topicsOf(document.genesis, config)],
      unhurriedTopics: ['tx'],
      protocols: [...node.side.options.protocols, NEGOTIATION],
      genesis: offerOf(node),
      maxMessageBytes: Math.max(document.genesis.params.maxBlockBytes, MAX_ANSWER_BYTES / 4) + 4096,
      targetPeers: config.p2p.targetPeers,
      ...admissionOf(config),
      addressBook: {
        load: () => (saved === null ? [] : (JSON.parse(new TextDecoder().decode(saved)) as string[])),
        save: (addresses) => {
          const value = new TextEncoder().encode(JSON.stringify(addresses));
          store.raw
            .write([{ type: 'put', key: addressKey, value }], { sync: false })
            .catch((error: unknown) => log.warn({ err: error }, 'the address book cannot be saved'));
        },
      },
      log: (level, message, fields) => log[level](fields, message),
      now: Date.now,
      agent: `wattmesh/${VERSION} ${config.name}`,
      linkFaults: config.dev,
    },
    {
      ...node.side.handlers,
      onMessage(message) {
        const { topic, messageId, from, bytes } = message;
        if (!TOPICS.includes(topic as Topic)) node.member.onIntent(message);
        else node.runtime.dispatch({ type: 'gossip', topic: topic as Topic, messageId, from, bytes });
      },
      async onRequest(request) {
        const { protocol, from, bytes } = request;
        if (protocol === NEGOTIATION.name) return node.member.onFrame(from, bytes);
        return node.side.handlers.onRequest(request);
      },
    },
  );
}

function onNotice(node: LiveNode, notice: Notice): void {
  const { log } = node.assembly;
  const { core } = node.chain;
  node.history.onNotice(core, notice, Date.now());
  if (notice.type === 'dropped') {
    const { transaction, violation: why } = notice;
    const given = { code: why.code, step: transaction.body.step, id: transactionIdHex(transaction) };
    if (why.code === 'TX_EXPIRED')
      log.info({ event: 'expired', kind: kindOf(transaction.body), ...given }, 'no block took it in time');
    else log.debug(given, 'transaction dropped');
    return;
  }
  if (notice.type === 'invalid') {
    const { height, idHex, author } = notice.node;
    log.warn({ height, hash: idHex, author, violation: notice.violation }, 'block refused');
    return;
  }
  if (notice.type === 'safeMode') {
    log.error({ reason: notice.reason }, 'safe mode: an operator must decide');
    return;
  }
  if (notice.type === 'adopted') {
    const { height, idHex } = notice.node;
    log.info({ height, hash: idHex }, 'a final state came from peers; older blocks are not here');
    return;
  }
  const tip = core.chain.tip();
  log.info(
    { event: 'tip', height: tip.height, hash: tip.idHex, author: tip.author, final: notice.finalHeight },
    notice.disconnected.length > 0 ? 'chain reorganised' : 'block connected',
  );
  node.side.onTip();
  node.onTip(notice);
  node.member.onTip(notice);
}

interface Served extends Pick<NodeAccess, 'network' | 'miner' | 'meterKey' | 'regulator' | 'metering'> {
  account: NodeAccess['signer'];
}

async function serve(node: LiveNode, parts: Served): Promise<string> {
  const { folder, log, stack, options } = node.assembly;
  const startedMs = Date.now();
  const access = createAccess(node, parts, startedMs);
  const served = await serveRpc({ access, folder, log, pagesDir: options.pagesDir ?? null });
  stack.push({ name: 'rpc', stop: served.stop });
  node.onTip = served.onTip;
  return served.url;
}

function createAccess(node: LiveNode, parts: Served, startedMs: number): NodeAccess {
  const { core, store } = node.chain;
  const { account, ...rest } = parts;
  return {
    ...rest,
    config: withMember(node.assembly.config, node.member.services),
    dataDir: node.assembly.folder.root,
    version: VERSION,
    startedMs,
    nowMs: Date.now,
    core,
    store,
    get agent() {
      return node.member.services.agent;
    },
    signer: account,
    ...node.member.shown,
    submit: (transaction) => node.runtime.submit(transaction),
    transactionStatus: (idHex) => node.history.status(core, idHex),
    setMining: (on) => node.runtime.dispatch({ type: 'setMining', on }),
    reorgs: () => node.history.reorgs(),
    arrivals: () => node.history.arrivals(),
    damage: node.repair.damage,
    verify: isLight(node.assembly.config)
      ? ({ to }) => verifyHeaders(node.chain, { to, account: node.member.services.member })
      : node.repair.verify,
    unready: () => (isLight(node.assembly.config) ? lacksState(core) : unready(core, parts.network)),
    shutdown: node.assembly.options.onShutdown,
    ...(node.assembly.config.dev
      ? { dev: createDevControls({ clock: node.clock, log: node.assembly.log, network: parts.network }) }
      : {}),
  };
}

function fail(node: LiveNode, error: unknown): void {
  node.assembly.log.fatal({ err: error }, 'the node cannot go on');
  void node.assembly.unwind().then(() => node.assembly.options.onFatal(error));
}
