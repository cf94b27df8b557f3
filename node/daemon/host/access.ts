/** Builds the view of a running node that RPC handlers and metrics use. */

import { existsSync } from 'node:fs';
import { readJsonFile } from '../../inputs/config/json-file.ts';
import { BUILD_ID } from '../../platform/files/build-id.ts';
import { isDiskFull, measureDiskSpace } from '../../platform/files/no-space.ts';
import { buildLinkPolicy, type LinkRule } from '../../platform/p2p/faults/link-rules.ts';
import type { Network } from '../../platform/p2p/interface.ts';
import { requireTables } from '../../platform/storage/level-tables.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import type { LogThreshold } from '../../platform/util/log-thresholds.ts';
import { VERSION } from '../../platform/util/version.ts';
import type { DevControls, NodeAccess } from '../access/node-access.ts';
import { listUnreadyReasons } from '../api/readiness.ts';
import { withMember } from '../roles/member/member-services.ts';
import { endingFile } from '../rpc/schema/ending.ts';
import { verifyHeaders } from '../store/light/verify.ts';
import { isLight, type LiveNode } from './assembly.ts';
import { watchPacedClock } from './paced-folder.ts';
import { watchSync } from './sync-watch.ts';
import { type WriteWatch, watchWrites } from './write-watch.ts';

export interface Served
  extends Pick<
    NodeAccess,
    'network' | 'miner' | 'meterKey' | 'oracleKey' | 'regulator' | 'metering' | 'upgrade' | 'rejoinNote'
  > {
  account: NodeAccess['signer'];
}

/** Fault injection for a development node's own links and clock. */
function createDevControls({ clock, testnet, assembly }: LiveNode, network: Network): DevControls {
  const { log } = assembly;
  let rules: readonly LinkRule[] = [];

  const setLinks = (next: readonly LinkRule[]): void => {
    rules = next;
    testnet?.onLinks(next);
    network.setLinkPolicy(buildLinkPolicy(next));
    log.warn({ rules: next }, 'development link rules set');
  };

  // A restarted node would catch up at full speed before the launcher could throttle it again.
  const stored = testnet?.readStoredLinks();
  if (stored !== undefined) setLinks(stored);

  return {
    links: () => rules,
    setLinks,
    clockSkewMs: () => clock.skewMs,
    setClockSkew(ms) {
      if (ms !== clock.skewMs) log.warn({ skewMs: ms }, ms === 0 ? 'clock skew removed' : 'clock skewed');
      clock.skewMs = ms;
      testnet?.onSkew(ms);
    },
  };
}

/** Requires a node that accepts writes. Throws TESTNET_ENDED on a node that shows a stopped testnet. */
function requireWritable(node: LiveNode): LiveNode {
  if (!node.assembly.config.review) return node;

  throw new WattmeshError({
    code: 'TESTNET_ENDED',
    message: 'this testnet has ended, and is shown read-only',
    remedy: 'start a testnet: wattmesh testnet up',
  });
}

function watchDisk({ assembly, chain, outbox }: LiveNode, { metering }: Served): WriteWatch['list'] {
  const watch = watchWrites({
    chain: () => chain.store.raw.progress?.(),
    outbox: outbox.progress,
    readings: () => metering?.store.progress(),
  });
  assembly.teardown.add('disk watch', watch.stop);
  return watch.list;
}

function changeLogLevel(
  { assembly: { log }, chain }: LiveNode,
  level: LogThreshold | undefined,
): LogThreshold {
  if (level === undefined) return log.level as LogThreshold;

  // The change is logged whatever the two levels are, because it explains a gap in the log.
  log.level = 'info';
  log.info(`log level set to ${level}`);
  log.level = level;

  chain.core.reportArrivals(log.isLevelEnabled('debug'));
  return level;
}

export function createAccess(node: LiveNode, parts: Served, startedMs: number): NodeAccess {
  const { core, store } = node.chain;
  const { account, ...rest } = parts;
  const { config, folder } = node.assembly;
  const hasEnded = config.review && existsSync(folder.ending);

  const access: NodeAccess = {
    ...rest,
    config: withMember(config, node.member.services),
    dataDir: folder.root,
    version: VERSION,
    build: BUILD_ID,
    startedMs,
    bugs: node.assembly.bugs,
    nowMs: chainClock.wallMs,
    pacedClock: watchPacedClock(folder.root),
    clockOffset: node.peerClock.offset,
    core,
    store,
    get agent() {
      return node.member.services.agent;
    },
    signer: account,
    ...node.member.shown,
    submit: (transaction, client) => requireWritable(node).runtime().submit(transaction, client),
    saveRequest: (request) => requireWritable(node).runtime().saveRequest(request),
    transactionStatus: (idHex) => node.history.status(core, idHex),
    setMining(on) {
      requireWritable(node);

      // The restart after a deep fork reads this setting again.
      node.assembly.config.mining.enabled = on;
      node.runtime().dispatch({ type: 'setMining', on });
    },
    reorgs: () => node.history.reorgs(),
    refusedBlocks: () => node.history.refusedBlocks(),
    arrivals: () => node.history.arrivals(),
    readGossip: node.testnet?.readGossip,
    damage: node.repair.damage,
    verify: (range) => verifyStore(node, range),
    isDiskFull: () => isDiskFull(folder.root),
    measureDiskSpace: () => measureDiskSpace(folder.root),
    listPendingWrites: watchDisk(node, parts),
    unready: () => listUnreadyReasons(access),
    shutdown: node.assembly.options.onShutdown,
    changeLogLevel: (level) => changeLogLevel(node, level),
    ...(node.assembly.config.dev ? { dev: createDevControls(node, parts.network) } : {}),
    ...(hasEnded && { ending: readJsonFile(folder.ending, endingFile()) }),
  };

  access.syncProgress = watchSync(node.assembly, access);
  return access;
}

/** A deleted table can still be read, so the blocks alone would pass. */
async function verifyStore(
  node: LiveNode,
  range: Parameters<NodeAccess['verify']>[0],
): ReturnType<NodeAccess['verify']> {
  const { config, folder } = node.assembly;
  const result = await (isLight(config)
    ? verifyHeaders(node.chain, { to: range.to, account: node.member.services.member })
    : node.repair.verify(range));

  await requireTables(folder.root);
  return result;
}
