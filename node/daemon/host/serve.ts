/** A running node's local interfaces: the RPC server with its subscriptions, the dashboard and the running file. */

import { existsSync, rmSync, unlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { readingWindow } from '../../chain/market/windows.ts';
import { computeBalanceNanoEur } from '../../chain/protocol/accounts.ts';
import { identifyFolder } from '../../inputs/config/folder-identity.ts';
import { clearMark } from '../../inputs/config/folder-marks.ts';
import { type RunningFile, readToken } from '../../inputs/config/running-file.ts';
import { writeFileAtomic } from '../../platform/files/atomic-write.ts';
import { checkFolder, requireFolder } from '../../platform/files/folder-watch.ts';
import { markBug } from '../../platform/util/bugs.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { declaredLocale } from '../access/locale.ts';
import { genesisOf, type NodeAccess, tipState } from '../access/node-access.ts';
import { buildEvccRates, buildMemberForecast } from '../api/evcc.ts';
import { reportHealth } from '../api/health.ts';
import { createHomeDocumentReader } from '../api/home/document.ts';
import { createHandlers } from '../api/index.ts';
import { lightHandlers } from '../api/light.ts';
import { createMemberEvents } from '../api/member-feed.ts';
import { describeMeterReading } from '../api/meters.ts';
import { createEvents } from '../api/subscriptions.ts';
import { createTotalsUpdater } from '../api/updater.ts';
import { createSolarLog } from '../roles/member/solar-log.ts';
import { calendarNow } from '../roles/metering/metering.ts';
import type { HomeDocument } from '../rpc/home/document.ts';
import type { Warning } from '../rpc/schema/warnings.ts';
import { createRpcServer, type RpcServerOptions } from '../rpc/server.ts';
import { startWarningMonitor, withWarnings } from '../warnings/monitor.ts';
import type { Assembly } from './assembly.ts';
import { createNarrator, describeAddresses } from './narration.ts';
import { choosePrivateReads, provideReadKey } from './private-reads.ts';
import type { TestnetObserver } from './testnet.ts';

export interface Served {
  url: string;
  /** Tells the subscribers of a new tip; call it on every one. */
  onTip: ReturnType<typeof createEvents>['onTip'];
  onCoreEvent(): void;
  stop(): Promise<void>;
}

interface ServeOptions extends Pick<Assembly, 'options' | 'folder' | 'log' | 'warnings'> {
  access: NodeAccess;
  testnet: TestnetObserver | null;
}

/** Serves the page "My home" to the home network; null unless `homePage` is set. Throws HOME_PAGE_LISTEN_FAILED. */
async function serveHomeNetwork(
  { access, folder, log, options }: ServeOptions,
  document: () => Promise<HomeDocument>,
): Promise<{ stop(): Promise<void> } | null> {
  const { homePage } = access.config;
  if (homePage === undefined) return null;

  const { startHomeServer } = await import('../rpc/home/server.ts');
  const server = await startHomeServer({
    ...homePage,
    passwordPath: folder.homePassword,
    pagesDir: options.pagesDir ?? null,
    document,
    nowMs: () => performance.now(),
    log: (level, message, fields) => log[level](fields, message),
  });

  log.info({ url: server.url, host: homePage.host }, 'serving "My home" to the home network, unencrypted');
  return server;
}

/** Records the home's solar output for "My home"; returns the function that stops it. */
function recordSolar({ access, folder, log }: ServeOptions): (() => void) | undefined {
  const record = createSolarLog(folder.solar, () => calendarNow(genesisOf(access), access.nowMs()));
  return access.metering?.onHome((figures) => {
    try {
      record(figures);
    } catch (err) {
      log.warn(markBug(err), 'cannot record the solar output');
    }
  });
}

function writeRunningFile({ access, folder }: ServeOptions, running: RunningFile): void {
  const origin = identifyFolder(folder.root);
  // Outside a local testnet the folder may be a container's volume, which the stricter `folder` would take for a copy.
  const record = { ...running, host: hostname(), provesToken: true, origin };
  writeFileAtomic(
    folder.running,
    `${JSON.stringify({ ...record, folder: access.config.lab ? origin : undefined })}\n`,
  );
}

/** Call it before the new token is written. A program at the old address could relay that token's proof to the new one. */
function forgetKilledRun({ folder }: ServeOptions): void {
  requireFolder(folder.root);
  if (existsSync(folder.running)) unlinkSync(folder.running);
}

/** Tells commands, the log and the terminal where the node listens. */
async function announce(given: ServeOptions, url: string): Promise<void> {
  const { network, startedMs } = given.access;
  const running = { url, p2p: network.addresses(), pid: process.pid, startedMs, peerId: network.peerId };

  writeRunningFile(given, running);
  given.log.info({ url, p2p: running.p2p }, 'node is up');
  for (const line of describeAddresses(running)) given.options.narrate?.(line);
  await clearMark(given.folder.root, 'starting');
}

/** Whether the home has its own supplier's tariff, from the settings or, as in a testnet, from the home model. */
async function hasOwnTariff({ dataDir, config: { household, feeds } }: NodeAccess): Promise<boolean> {
  if (household?.tariffFile !== undefined) return true;
  if (feeds.homeModel === undefined) return false;

  const { readHomeModel } = await import('../../inputs/community/model-file.ts');
  return readHomeModel(dataDir, feeds)?.supplier !== undefined;
}

/** Says who may read and write. Throws RPC_TOKEN_FILE. */
function prepareSecrets(
  given: ServeOptions,
): Pick<RpcServerOptions, 'tokenPath' | 'keptToken' | 'readKeyPath' | 'privateReads'> {
  const { access, folder, log, testnet, options } = given;
  const { config } = access;

  // A local testnet has no use for a key, and a large one would wait for each to reach the disk.
  const privateReads = choosePrivateReads({
    dataDir: folder.root,
    config,
    genesis: genesisOf(access),
    hasSimulatedMeter: options.hasSimulatedMeter ?? false,
  });
  if (privateReads !== 'none' || config.lab === null) provideReadKey(folder.readKey, log);

  return {
    tokenPath: folder.token,
    keptToken: testnet?.isAfterSave ? readToken(folder.root) : null,
    readKeyPath: folder.readKey,
    privateReads,
  };
}

/** What `/evcc/grid` and `/evcc/feedin` serve, and to whom. */
async function describeRates(
  access: NodeAccess,
): Promise<Pick<RpcServerOptions, 'hasPrivateRates' | 'hasHousehold' | 'evccRates'>> {
  const genesis = genesisOf(access);

  return {
    hasPrivateRates: await hasOwnTariff(access),
    hasHousehold: access.config.household !== null,
    evccRates: (tariff) =>
      buildEvccRates(genesis, tipState(access), calendarNow(genesis, access.nowMs()), {
        tariff,
        agent: access.agent,
      }),
  };
}

/** Starts the node's JSON-RPC server and its warning monitor. Throws as `RpcServer.start`. */
export async function serveRpc(given: ServeOptions): Promise<Served> {
  const { access, folder, log } = given;
  const { narrate, pagesDir = null } = given.options;
  const { config } = access;
  const isLight = config.roles.includes('light');
  const secrets = prepareSecrets(given);
  forgetKilledRun(given);

  const pageWarnings: Warning[] = [];
  const monitor = await startWarningMonitor(
    access,
    log,
    () => [...given.warnings, ...pageWarnings],
    narrate && createNarrator(access, narrate),
  );
  const unrecorded = withWarnings(createHandlers(access), monitor);
  const handlers = given.testnet?.recordAnswers(unrecorded) ?? unrecorded;
  const document = createHomeDocumentReader(access, () => monitor.report().warnings);
  const onMissed = (error: unknown) => log.warn(markBug(error), 'subscribers missed events');
  const memberFeed = createMemberEvents(access, onMissed);

  const server = createRpcServer({
    ...config.rpc,
    ...secrets,
    handlers: isLight ? lightHandlers(access, handlers) : handlers,
    memberFeed,
    metrics: async () => (await import('./metrics.ts')).renderMetrics(access, monitor.report()),
    health: () => reportHealth(access),
    ...(await describeRates(access)),
    home: { hasMember: () => access.config.member !== null, document },
    log: (level, message, fields) => log[level](fields, message),
    pagesDir,
  });
  const { url } = await server.start().catch((error: unknown) => {
    monitor.stop();
    throw error;
  });

  const homeNetwork = await serveHomeNetwork(given, document).catch(async (error: unknown) => {
    // An optional page must not stop metering and voting.
    if (error instanceof WattmeshError && error.code === 'HOME_PAGE_LISTEN_FAILED') {
      pageWarnings.push({
        code: error.code,
        message: error.message,
        remedy: `${error.remedy}, then restart`,
      });
      return null;
    }
    monitor.stop();
    await server.stop();
    throw error;
  });

  const events = isLight ? null : createEvents(access, server, onMissed);
  const stopReadings = access.metering?.onReading((reading) =>
    server.emit('meter', describeMeterReading(reading)),
  );
  const stopSolar = recordSolar(given);

  await announce(given, url);

  const totals = createTotalsUpdater(access, log);
  void totals.update();

  return {
    url,
    onTip(notice) {
      // A light node does not know a block's full contents.
      events?.onTip(notice);
      memberFeed.onTip(notice);
      // The update may prune a light node's blocks.
      void totals.update().then(memberFeed.refresh);
      showFigures(access);
    },
    onCoreEvent: memberFeed.refresh,
    async stop() {
      monitor.stop();
      memberFeed.stop();
      totals.stop();
      stopReadings?.();
      stopSolar?.();

      // The path may lead to another node's file by now.
      if (checkFolder(folder.root) === null) rmSync(folder.running, { force: true });
      await homeNetwork?.stop();
      await server.stop();
    },
  };
}

/** Publishes the member's own figures to Home Assistant, if configured. */
function showFigures(access: NodeAccess): void {
  const { metering, config } = access;
  if (metering === undefined || config.metering?.homeAssistant == null || config.member === null) return;

  const latest = metering.store.latest(metering.meterId);
  const genesis = genesisOf(access);
  const state = tipState(access);
  const balanceNanoEur = computeBalanceNanoEur(state.account(config.member));
  const { nextToSettle } = state.market();

  // The price is that of the next step to settle. A step after that was due, the node has lost the chain.
  const dueMs = readingWindow(genesis, nextToSettle).untilMs;

  metering.show({
    importWh: latest?.importWh ?? null,
    exportWh: latest?.exportWh ?? null,
    priceMicroEurPerKwh: state.forecastPrice(nextToSettle, 0),
    priceUntilMs: calendarNow(genesis, dueMs + genesis.params.stepMs),
    balanceNanoEur,
    currency: declaredLocale(access).currency,
    forecast: access.agent ? buildMemberForecast(genesis, access.agent, metering.nowMs()) : undefined,
  });
}
