/** Installs the chart with Helm into a real Kubernetes cluster that admits only unprivileged pods. */
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { hasCluster, startCluster, type TestCluster } from './testing/cluster.ts';

const LIMIT_MS = 300_000;
const CHART = fileURLToPath(new URL('wattmesh', import.meta.url));
const GENESIS = ['--set', 'community.genesisTime=2026-06-01T10:00:00Z'];

let cluster: TestCluster | null = null;
afterAll(() => cluster?.stop());

it.skipIf(!hasCluster)(
  'is taken by a cluster, which makes a pod with a claim for every node (skipped where Kubernetes is not installed)',
  async () => {
    cluster = await startCluster();
    const { run } = cluster;
    const names = (kind: string) =>
      run('kubectl', 'get', kind, '--namespace', 'energy', '--output', 'name')
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => line.slice(line.indexOf('/') + 1));
    run('kubectl', 'create', 'namespace', 'energy');
    run('kubectl', 'label', 'namespace', 'energy', 'pod-security.kubernetes.io/enforce=restricted');

    run('helm', 'install', 'turin', CHART, '--namespace', 'energy', ...GENESIS);
    const nodes = [
      ...Array.from({ length: 10 }, (_, i) => `turin-miner-${i}`),
      ...['turin-prosumer-10', 'turin-prosumer-11'],
    ];
    const pods = [...nodes, 'turin-broker-0', 'turin-meters-0'].sort();
    await expect.poll(() => names('pod').sort(), { timeout: LIMIT_MS, interval: 500 }).toEqual(pods);
    expect(names('persistentvolumeclaim').sort()).toEqual(pods.map((name) => `data-${name}`));

    // An upgrade keeps the genesis time, and refuses what would need another chain.
    const upgrade = (value: string) =>
      run('helm', 'upgrade', 'turin', CHART, '--namespace', 'energy', '--set', value);
    expect(() => upgrade('community.seed=7')).toThrow('community.seed ("42", not "7")');
    expect(upgrade('prosumers.count=1')).toContain('2026-06-01T10:00:00Z');
    await expect
      .poll(() => names('pod'), { timeout: LIMIT_MS, interval: 500 })
      .not.toContain('turin-prosumer-11');
    run('helm', 'uninstall', 'turin', '--namespace', 'energy', '--wait');
    expect(names('statefulset')).toEqual([]);
    expect(() => run('helm', 'install', 'turin', CHART, '--namespace', 'energy')).toThrow('delete pvc');

    // Earlier charts recorded nothing, and had one node in each volume.
    run('kubectl', 'delete', 'configmap', 'turin-chain', '--namespace', 'energy');
    const packed = ['--set', 'community.preset=turin-100', ...GENESIS];
    expect(() => run('helm', 'install', 'turin', CHART, '--namespace', 'energy', ...packed)).toThrow(
      'Set prosumers.count',
    );
  },
);
