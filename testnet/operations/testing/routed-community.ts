/** Founds a community whose homes run in namespaces, and talks to their nodes. */
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TestContext } from 'vitest';
import type { MethodName, Result } from '../../../node/daemon/rpc/schema/methods.ts';
import { acceptFounding } from '../../../node/daemon/setup/founding/accept.ts';
import { buildFounding } from '../../../node/daemon/setup/founding/build.ts';
import { createRequest } from '../../../node/daemon/setup/founding/request.ts';
import type { ScheduleOptions } from '../../../node/daemon/setup/founding/schedule.ts';
import { writeCommunity } from '../../../node/daemon/setup/founding/testing/founders.ts';
import { readRunningFile, readToken } from '../../../node/inputs/config/running-file.ts';
import { until } from '../../../node/platform/util/testing/until.ts';
import { build } from '../../testing/daemon.ts';
import { removeNetworkFolder } from '../../testing/network-folder.ts';
import { createInternet, type Machine, stopProgram } from './namespaces.ts';

const DAEMON = fileURLToPath(new URL('../../../dist/node.mjs', import.meta.url));
const FOUNDERS = 10;
/** Only ends a wait that hangs. */
const PATIENCE_MS = 420_000;
/** On an overloaded machine, a node may time out a request before it has read it. */
const CURL_OPTIONS = ['--silent', '--show-error', '--fail', '--max-time', '120', '--retry', '3'];

export interface MachineNode {
  readonly dataDir: string;
  readonly machine: Machine;
  peerId(): string;
  /** Starts the node, after stopping it if it runs. Settings are `NAME=VALUE`. */
  start(...settings: string[]): Promise<void>;
  stop(signal: NodeJS.Signals): Promise<void>;
  readLog(): string;
  call<Name extends MethodName>(method: Name, params?: object): Promise<Result<Name>>;
}

export interface Home extends MachineNode {
  readonly member: string;
}

/** `until` for nodes in network namespaces, where recovery takes minutes. */
export function waitUntil(
  what: string,
  holds: () => Promise<boolean> | boolean,
  pauseMs = 2_000,
): Promise<void> {
  return until(what, holds, { timeoutMs: PATIENCE_MS, pauseMs });
}

/** An internet and a folder that end with the test. A failure prints the end of each log. */
export async function openLab(context: TestContext, names: Record<string, string[]>) {
  await build();
  const dir = mkdtempSync(join(tmpdir(), 'wattmesh-routers-'));
  const internet = createInternet(dir, names);

  context.onTestFinished(async ({ task }) => {
    await internet.close();
    for (const { message } of task.result?.errors ?? []) console.error(`${task.name}: ${message}`);

    const logs = readdirSync(dir, { recursive: true, encoding: 'utf8' }).filter((name) =>
      /^(?:[\w-]+|.+\/node)\.log$/.test(name),
    );
    for (const name of task.result?.state === 'fail' ? logs : []) {
      console.error(`${name}:\n${readFileSync(join(dir, name), 'utf8').split('\n').slice(-4).join('\n')}`);
    }
    removeNetworkFolder(dir);
  });
  return { dir, internet };
}

/**
 * Founds a community of ten. Founder `n` announces `addresses[n]`, if there is one. Every third has solar panels,
 * under the midnight sun.
 */
export async function foundCommunity(
  dir: string,
  addresses: string[],
  schedule: Partial<ScheduleOptions>,
): Promise<void> {
  const members = Array.from({ length: FOUNDERS }, (_, n) => ({
    name: `Home ${n}`,
    ...(n % 3 === 2 ? { pv: { kwp: 12 }, connectionKw: 15 } : {}),
  }));
  const place = { timeZone: 'Europe/Oslo', location: { latitude: 69.65, longitude: 18.96 }, currency: 'EUR' };
  const community = writeCommunity(join(dir, 'community.json'), { ...place, members });

  const requests: string[] = [];
  for (const [n, { name }] of members.entries()) {
    const { request } = await createRequest({
      community,
      member: name,
      address: addresses[n] ?? null,
      mines: true,
      dataDir: join(dir, `home${n}`),
      out: join(dir, 'requests', `${n}.json`),
      password: () => Promise.reject(new Error('new keys have no password')),
    });
    requests.push(request);
  }

  const file = join(dir, 'founding.json');
  const { founding } = buildFounding(
    { community, requests, out: file, sealedOrders: false, ...schedule },
    Date.now(),
  );
  for (const n of members.keys()) {
    acceptFounding({ file, dataDir: join(dir, `home${n}`), hash: founding.genesisHash, dryRun: false });
  }
}

/** Founder `n` on a machine; not yet started. */
export function createHome(dir: string, n: number, machine: Machine): Home {
  return { ...createMachineNode(join(dir, `home${n}`), machine), member: `p-000${n}` };
}

/** The node of a data folder on a machine; not yet started. */
export function createMachineNode(dataDir: string, machine: Machine): MachineNode {
  let daemon: ChildProcess | undefined;

  return {
    dataDir,
    machine,
    peerId: () => readRunningFile(dataDir)!.peerId,
    async start(...settings) {
      if (daemon !== undefined) await stopProgram(daemon, 'SIGTERM');

      const given = settings.flatMap((setting) => ['--set', setting]);
      const child = machine.start(process.execPath, DAEMON, 'start', '--data-dir', dataDir, ...given);
      daemon = child;
      await waitUntil(
        `${machine.name} runs`,
        () => {
          if (child.exitCode !== null) throw new Error(`${machine.name} exited with ${child.exitCode}`);
          return readRunningFile(dataDir)?.pid === child.pid;
        },
        200,
      );
    },
    stop: (signal) => stopProgram(daemon!, signal),
    readLog: () => readFileSync(join(dataDir, 'node.log'), 'utf8'),
    async call(method, params = {}) {
      const request = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
      const headers = ['content-type: application/json', `authorization: Bearer ${readToken(dataDir)}`];
      const options = [...CURL_OPTIONS, ...headers.flatMap((header) => ['--header', header])];
      const { result, error } = JSON.parse(
        await machine.run('curl', ...options, '--data', request, readRunningFile(dataDir)!.url),
      );
      if (error === undefined) return result;

      const message = `${method} at ${machine.name}: ${error.message}`;
      throw Object.assign(new Error(message), { code: error.data?.reason });
    },
  };
}
