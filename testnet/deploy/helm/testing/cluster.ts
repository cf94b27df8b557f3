/** A local Kubernetes control plane without worker nodes: it validates and reconciles objects but runs no pods. */
import { type ChildProcess, execFileSync, spawn, spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { freePort } from '../../../../node/platform/util/testing/port.ts';

const LIMIT_MS = 300_000;
const PROGRAMS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl', 'helm'];
const CONTROLLERS = 'statefulset-controller,endpointslice-controller,serviceaccount-controller';

export const hasCluster = PROGRAMS.every(
  (program) => spawnSync('sh', ['-c', `command -v ${program}`]).status === 0,
);

export interface TestCluster {
  /** Runs `kubectl` or `helm` against the cluster; throws with the program's output. */
  run(program: 'kubectl' | 'helm', ...args: string[]): string;
  stop(): Promise<void>;
}

export async function startCluster(): Promise<TestCluster> {
  const home = mkdtempSync(join(tmpdir(), 'wattmesh-cluster-'));
  const children: ChildProcess[] = [];
  const start = (program: string, options: Record<string, string>) => {
    const log = openSync(join(home, `${program}.log`), 'a');
    const args = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
    children.push(spawn(program, args, { stdio: ['ignore', log, log], cwd: home }));
  };
  const env = { ...process.env, KUBECONFIG: join(home, 'config') };
  const run: TestCluster['run'] = (program, ...args) =>
    execFileSync(program, args, { env, stdio: 'pipe' }).toString();
  const stop = async () => {
    for (const child of children.reverse()) {
      const ended = new Promise((resolve) => child.once('exit', resolve));
      if (child.exitCode === null && child.kill()) await ended;
    }
    rmSync(home, { recursive: true, force: true });
  };
  const isReady = () => {
    try {
      return run('kubectl', 'get', '--raw', '/readyz');
    } catch (error) {
      return String((error as { stderr?: Buffer }).stderr);
    }
  };
  const options = await prepareOptions(home);
  try {
    start('etcd', options.etcd);
    start('kube-apiserver', options.api);
    await expect.poll(isReady, { timeout: LIMIT_MS, interval: 500 }).toBe('ok');
    start('kube-controller-manager', options.manager);
  } catch (error) {
    await stop();
    throw error;
  }
  return { run, stop };
}

/** Writes the programs' input files to `home` and returns their options, with paths relative to it. */
async function prepareOptions(
  home: string,
): Promise<Record<'etcd' | 'api' | 'manager', Record<string, string>>> {
  const url = async () => `http://127.0.0.1:${await freePort()}`;
  const store = await url();
  const peers = await url();
  const port = String(await freePort());
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  writeFileSync(join(home, 'key.pem'), privateKey.export({ type: 'pkcs1', format: 'pem' }));
  writeFileSync(join(home, 'tokens.csv'), 'test,admin,1,system:masters\n');
  writeFileSync(join(home, 'config'), JSON.stringify(buildKubeconfig(`https://127.0.0.1:${port}`)));
  const served = { 'bind-address': '127.0.0.1', 'cert-dir': 'tls' };
  return {
    etcd: {
      'data-dir': 'etcd',
      'listen-client-urls': store,
      'advertise-client-urls': store,
      'listen-peer-urls': peers,
      'initial-advertise-peer-urls': peers,
      'initial-cluster': `default=${peers}`,
    },
    api: {
      ...served,
      'secure-port': port,
      'etcd-servers': store,
      'service-account-key-file': 'key.pem',
      'service-account-signing-key-file': 'key.pem',
      'service-account-issuer': 'https://localhost',
      'token-auth-file': 'tokens.csv',
      'authorization-mode': 'AlwaysAllow',
      'service-cluster-ip-range': '10.0.0.0/24',
    },
    manager: {
      ...served,
      'secure-port': String(await freePort()),
      kubeconfig: 'config',
      'leader-elect': 'false',
      controllers: CONTROLLERS,
      'service-account-private-key-file': 'key.pem',
    },
  };
}

function buildKubeconfig(server: string): object {
  return {
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'test',
    clusters: [{ name: 'test', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'test', user: { token: 'test' } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  };
}
