/** Sets up an emulated 64-bit Arm machine in a folder. It needs no root, and changes nothing outside that folder. */
import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { shellWord } from '../../node/platform/util/shell-word.ts';

const ROOT = resolve(import.meta.dirname, '../..');

/** Debian 13, for QEMU and the C library. */
const SUITE = 'trixie';
const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';
/** The core of a Raspberry Pi 4. Unlike a Pi, QEMU gives it the AES and SHA-2 instructions. */
const CPU = 'cortex-a72';
const PROGRAM_FILES = ['package.json', 'package-lock.json', '.npmrc', 'dist'];

/** Returns the program's output, and throws if it fails. */
export function run(program: string, args: readonly string[], cwd = ROOT): string {
  return execFileSync(program, args, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'inherit'] });
}

/** Finds the mirror from which this machine gets its own release of Debian. */
function findMirror(): string {
  const release = run('sh', ['-c', '. /etc/os-release && echo "$VERSION_CODENAME"']).trim();
  const query = [
    'indextargets',
    '--no-release-info',
    '--format',
    '$(REPO_URI)',
    `Release: ${release}`,
    'Component: main',
  ];

  const [mirror] = run('apt-get', query).split('\n');
  if (!mirror) throw new Error(`apt has no source for Debian ${release}; add one to /etc/apt/sources.list`);
  return mirror;
}

/** Downloads packages with their dependencies, and unpacks them into `target`. */
function unpackPackages(target: string, architecture: string, packages: readonly string[]): void {
  const apt = join(target, 'apt');
  rmSync(target, { recursive: true, force: true });
  for (const name of ['lists/partial', 'archives/partial', 'empty'])
    mkdirSync(join(apt, name), { recursive: true });
  writeFileSync(join(apt, 'status'), '');
  writeFileSync(join(apt, 'sources.list'), `deb [signed-by=${KEYRING}] ${findMirror()} ${SUITE} main\n`);

  const options = Object.entries({
    'APT::Architecture': architecture,
    'APT::Architectures': architecture,
    'Dir::Cache': apt,
    'Dir::State': apt,
    'Dir::State::status': join(apt, 'status'),
    'Dir::Etc::SourceList': join(apt, 'sources.list'),
    'Dir::Etc::SourceParts': join(apt, 'empty'),
  }).flatMap(([key, value]) => ['-o', `${key}=${value}`]);
  run('apt-get', [...options, '-qq', 'update', '--error-on=any']);
  run('apt-get', [...options, '-qq', 'install', '--download-only', '--no-install-recommends', ...packages]);

  for (const name of readdirSync(join(apt, 'archives'))) {
    if (name.endsWith('.deb')) run('dpkg-deb', ['--extract', join(apt, 'archives', name), target]);
  }
  rmSync(apt, { recursive: true });
}

/** Returns the path of a script that runs an arm64 Node.js under QEMU. An earlier installation is reused. */
export function installNode(folder: string): string {
  const node = join(folder, 'node');
  if (existsSync(node)) return node;
  if (process.arch !== 'x64' || !existsSync(KEYRING))
    throw new Error('this needs Debian 12 or newer on x86-64');

  const system = join(folder, 'system');
  const qemu = join(folder, 'qemu');
  unpackPackages(qemu, 'amd64', ['qemu-user']);
  unpackPackages(system, 'arm64', ['libc6', 'libstdc++6', 'libatomic1']);
  symlinkSync('usr/lib', join(system, 'lib'));

  // Debian's Node.js is too old.
  const prefix = join(folder, 'nodejs');
  const source = ['--override-channels', '--channel', 'conda-forge', '--platform', 'linux-aarch64'];
  run('micromamba', ['create', '--yes', '--prefix', prefix, ...source, 'nodejs=26']);

  // The kernel cannot run an Arm program, so child processes must start through the script too.
  const preload = join(folder, 'exec-path.cjs');
  writeFileSync(preload, `process.execPath = ${JSON.stringify(node)};\n`);

  const emulator = [join(qemu, 'usr/bin/qemu-aarch64'), '-cpu', CPU, '-L', system];
  const command = [...emulator, join(prefix, 'bin/node'), '--require', preload].map(shellWord).join(' ');
  writeFileSync(node, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  return node;
}

/** Copies the built program, and installs the packages that the lock file names for arm64, unless they are there. */
export function installProgram(folder: string): void {
  const readLock = (parent: string): string => readFileSync(join(parent, 'package-lock.json'), 'utf8');
  const hasPackages =
    existsSync(join(folder, 'node_modules/.package-lock.json')) && readLock(folder) === readLock(ROOT);

  rmSync(hasPackages ? join(folder, 'dist') : folder, { recursive: true, force: true });
  for (const path of PROGRAM_FILES) cpSync(join(ROOT, path), join(folder, path), { recursive: true });
  if (hasPackages) return;

  const platform = ['--cpu', 'arm64', '--os', 'linux', '--libc', 'glibc'];
  run('npm', ['ci', ...platform, '--omit=dev', '--ignore-scripts', '--no-audit', '--loglevel=error'], folder);
}
