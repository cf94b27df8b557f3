/** Runs commands as local processes, with the environment that the image and the member's Compose file give them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import mqtt from 'mqtt';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { readRunningFile } from '../../../node/inputs/config/running-file.ts';
import { scratchFile } from '../../../node/platform/files/testing/scratch.ts';
import { freePort } from '../../../node/platform/util/testing/port.ts';
import { until } from '../../../node/platform/util/testing/until.ts';
import { BUILT_COMMAND, build } from '../../testing/daemon.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

const DOCKERFILE = read('../../../Dockerfile');
const IMAGE_ENV = /^ENV (.*)/m
  .exec(DOCKERFILE)![1]!
  .split(' ')
  .map((pair) => pair.split('='));
const IMAGE_COMMAND: string[] = JSON.parse(/^CMD (.*)/m.exec(DOCKERFILE)![1]!);
const SERVICE = parse(read('compose.yaml')).services.node;
const GUIDE = read('../../../docs/guides/deployment.md');
const OVERRIDE = parse(/compose\.override\.yaml.*?```yaml(.*?)```/s.exec(GUIDE)![1]!).services.node;

/** Moves the container's paths below a temporary folder, and its listeners to free ports. */
function createContainer(mqttPort: number) {
  const root = scratchFile().dir;
  for (const folder of ['data', 'tmp', 'run/secrets']) mkdirSync(join(root, folder), { recursive: true });
  const volume = join(root, 'data');
  const secret = join(root, 'run/secrets', SERVICE.secrets[0]);
  writeFileSync(secret, 'a password for this test\n');

  const env: Record<string, string> = {
    HOME: '/home/node',
    ...Object.fromEntries(IMAGE_ENV),
    ...SERVICE.environment,
    ...OVERRIDE.environment,
    WATTMESH_P2P_PORT: '0',
    WATTMESH_METERING_PORT: String(mqttPort),
  };
  for (const [name, value] of Object.entries(env)) if (value.startsWith('/')) env[name] = join(root, value);

  function launch(argv: string[]) {
    const words = argv.map((word) => word.replace('rpc.port=8645', 'rpc.port=0'));
    const child = spawn(process.execPath, [BUILT_COMMAND, ...words], { cwd: volume, env });
    const ended = Promise.all([once(child, 'close'), text(child.stdout), text(child.stderr)]).then(
      ([[code], out, err]) => ({ code, out, err }),
    );
    onTestFinished(async () => {
      child.kill();
      await ended;
    });
    return { child, ended };
  }

  async function succeed(...argv: string[]): Promise<string> {
    const { code, out, err } = await launch(argv).ended;
    expect(code, err).toBe(0);
    return out.trim();
  }

  return { volume, secret, launch, succeed };
}

/** A request to a published port arrives at another address than 127.0.0.1, with the browser's Host header. */
async function getPublished(port: string, path: string) {
  const request = get({ host: '127.0.0.2', port, path, headers: { host: `127.0.0.1:${port}` } });
  const [response] = await once(request, 'response');
  return { status: response.statusCode, body: await text(response) };
}

it.runIf(process.platform === 'linux')('runs a node from an empty volume (needs Linux)', async () => {
  await build();
  const mqttPort = await freePort();
  const { volume, secret, launch, succeed } = createContainer(mqttPort);

  const { err: firstError } = await launch(IMAGE_COMMAND).ended;
  expect(firstError).toContain('CONFIG_MISSING');
  await succeed(.../`wattmesh (.+?)`/.exec(firstError)![1]!.split(' '));
  expect(readdirSync(volume)).toContain('keys.json');

  await succeed('key', 'encrypt', '--new-password-file', secret);
  expect(await succeed('key', 'list')).toContain('account');

  const node = launch(IMAGE_COMMAND);
  await until(
    'the node runs or ends',
    () => readRunningFile(volume) !== null || node.child.exitCode !== null,
  );
  if (node.child.exitCode !== null) expect.fail((await node.ended).err);
  expect(await succeed('status')).toContain('demo-dev');

  const logIn = (password: string) =>
    mqtt.connectAsync(`mqtt://127.0.0.1:${mqttPort}`, { username: 'p-0003', password, reconnectPeriod: 0 });
  const meter = await logIn(await succeed('meters', 'password', 'p-0003'));
  await meter.endAsync();
  await expect(logIn('mistyped')).rejects.toThrow('Connection refused');

  expect(IMAGE_COMMAND).toContain('rpc.port=8645');
  expect(OVERRIDE.ports).toEqual(['127.0.0.1:8645:8645']);
  const { port } = new URL(readRunningFile(volume)!.url);
  expect(await getPublished(port, '/')).toEqual({ status: 200, body: expect.stringContaining('<script') });

  node.child.kill('SIGTERM');
  const { code, err } = await node.ended;
  expect(code).toBe(0);
  expect(err).toContain('MQTT client refused');
  expect(err).not.toContain('"level":30');
  expect(readFileSync(join(volume, 'node.log'), 'utf8')).toContain('MQTT client refused');
});
