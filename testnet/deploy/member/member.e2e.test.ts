import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { clientOf } from '../../../node/daemon/rpc/client-pool.ts';
import { buildFounding } from '../../../node/daemon/setup/founding/build.ts';
import { createFounders } from '../../../node/daemon/setup/founding/testing/founders.ts';
import { SETTINGS, variableOf } from '../../../node/inputs/config/layers.ts';
import { readRunningFile, readToken } from '../../../node/inputs/config/running-file.ts';
import { freePort } from '../../../node/platform/util/testing/port.ts';
import { until } from '../../../node/platform/util/testing/until.ts';
import { pathWithWattmesh } from '../../operations/testing/guide-shell.ts';
import { build, wattmesh } from '../../testing/daemon.ts';
import { removeNetworkFolder } from '../../testing/network-folder.ts';
import { untilChain } from '../../testing/until-chain.ts';

const beside = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const has = (program: string) => spawnSync(program, ['version']).status === 0;
const rendered = (program: string, ...args: string[]) =>
  parse(execFileSync(program, args, { encoding: 'utf8' }));

it.runIf(has('docker-compose'))('Compose passes known settings and does not publish JSON-RPC', () => {
  const { node } = rendered('docker-compose', '-f', beside('compose.yaml'), 'config').services;
  expect([...SETTINGS.keys()].map(variableOf)).toEqual(expect.arrayContaining(Object.keys(node.environment)));
  expect(node.ports).toMatchObject([{ target: 4001 }, { target: 1883, host_ip: '127.0.0.1' }]);
});

it.runIf(has('helm'))(
  'the chart takes pull secrets and a node selector, and keeps the modes of its files',
  () => {
    const renderPod = (values: string) => {
      const options = [`--set=image=wattmesh,passwordSecret=keys${values}`, '-s', 'templates/node.yaml'];
      return rendered('helm', 'template', beside('../helm/wattmesh-member'), ...options).spec.template.spec;
    };

    expect(renderPod(',imagePullSecrets[0].name=registry,nodeSelector.pool=home')).toMatchObject({
      imagePullSecrets: [{ name: 'registry' }],
      nodeSelector: { pool: 'home' },
      securityContext: { fsGroup: 1000, fsGroupChangePolicy: 'OnRootMismatch' },
    });
    expect(renderPod('')).not.toHaveProperty('nodeSelector');
  },
);

it.runIf(has('helm'))(
  "the chart's command waits for the genesis, then mines alone with encrypted keys",
  async () => {
    await build();
    const dir = mkdtempSync(join(tmpdir(), 'wattmesh-member-'));
    const [home, password] = [join(dir, 'home0'), join(dir, 'password')];
    const founders = await createFounders(dir, await freePort());
    const { genesisHash } = buildFounding({ ...founders, rehearsal: true }, Date.now()).founding;
    const loopback = 'p2p.host=127.0.0.1,p2p.port=0,metering.host=127.0.0.1,metering.port=0,rpc.port=0';
    const values = `--set=image=wattmesh,passwordSecret=keys,settings={${loopback}}`;
    const { spec } = rendered(
      'helm',
      'template',
      beside('../helm/wattmesh-member'),
      values,
      '-s',
      'templates/node.yaml',
    );
    const [{ command, args, env }] = spec.template.spec.containers;
    const relocate = (word: string) =>
      word.replaceAll('/data/node', home).replace('/secrets/password', password);
    for (const { name, value } of env) vi.stubEnv(name, relocate(value));

    const [program, ...words] = [...command, ...args].map(relocate);
    const pod = spawn(program!, words, {
      env: { ...process.env, PATH: pathWithWattmesh(dir) },
      stdio: 'ignore',
    });
    const exited = once(pod, 'exit');
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      pod.kill();
      await exited;
      removeNetworkFolder(dir);
    });

    writeFileSync(password, 'a password for this test\n');
    expect(await wattmesh('key', 'encrypt', '--new-password-file', password)).toMatchObject({ code: 0 });
    expect(await wattmesh('genesis', 'accept', founders.out)).toMatchObject({ code: 0 });
    await until('the node runs', () => readRunningFile(home) !== null);
    const node = clientOf({ url: readRunningFile(home)!.url, token: readToken(home), timeoutMs: 60_000 });
    expect(await node.call('chain_getInfo', {})).toMatchObject({ genesisHash });
    await untilChain(
      node,
      'author spacing is waived',
      async () => (await node.call('chain_getInfo', {})).height >= 2,
    );
  },
);
