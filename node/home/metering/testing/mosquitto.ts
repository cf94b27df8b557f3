/** A private mosquitto instance for tests, if the package is installed. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { join } from 'node:path';
import { freePort } from '../../../platform/util/testing/port.ts';

const PATHS = ['/usr/sbin/mosquitto', '/usr/local/sbin/mosquitto', '/opt/homebrew/sbin/mosquitto'];

/** Path of the program; null: not installed. */
export const MOSQUITTO = PATHS.find(existsSync) ?? null;

interface MosquittoOptions {
  readonly guarded?: boolean;
  /** The id that the access rules are written for. */
  readonly meterId?: string;
  readonly settings?: string[];
}

export interface Mosquitto {
  readonly url: string;
  start(): Promise<void>;
  /** Sends SIGKILL, so unwritten data is lost. */
  kill(): Promise<void>;
}

async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  const result = await Promise.race([
    once(socket, 'connect').then(() => true),
    once(socket, 'error').then(() => false),
  ]).catch(() => false);
  socket.destroy();
  return result;
}

/** The `acl_file` of the meters guide, with the additions for Home Assistant. */
export async function readGuideAcl(): Promise<string> {
  const block = async (page: string, start: string) => {
    const guide = await readFile(new URL(`../../../../docs/guides/${page}`, import.meta.url), 'utf8');
    return new RegExp(`^${start}[^\`]*`, 'm').exec(guide)![0];
  };
  return `${await block('meters.md', '# A meter is the user')}\n${await block('home-assistant.md', '# The node publishes')}`;
}

/**
 * Not started yet. Sessions survive a clean restart, but not a kill. `guarded` applies the guides' `acl_file`;
 * `settings` are further lines of mosquitto.conf.
 */
export async function createMosquitto(
  dir: string,
  { guarded = false, meterId = 'p-0003', settings = [] }: MosquittoOptions = {},
): Promise<Mosquitto> {
  if (MOSQUITTO === null) throw new Error('mosquitto is not installed');
  const port = await freePort();
  const file = join(dir, 'mosquitto.conf');
  await mkdir(join(dir, 'mosquitto'), { recursive: true });
  const acl = join(dir, 'mosquitto.acl');
  if (guarded) await writeFile(acl, (await readGuideAcl()).replaceAll('p-0003', meterId));
  await writeFile(
    file,
    [
      `listener ${port} 127.0.0.1`,
      'allow_anonymous true',
      'persistence true',
      `persistence_location ${join(dir, 'mosquitto')}/`,
      'max_queued_messages 0',
      'max_inflight_messages 1000',
      'log_dest none',
      // When started by root, mosquitto would switch to a user that may not read this folder.
      'user root',
      ...(guarded ? [`acl_file ${acl}`] : []),
      ...settings,
      '',
    ].join('\n'),
  );
  let child: ChildProcess | null = null;
  return {
    url: `mqtt://127.0.0.1:${port}`,
    async start() {
      child = spawn(MOSQUITTO, ['-c', file], { stdio: 'ignore' });
      while (!(await isListening(port))) {
        if (child.exitCode !== null)
          throw new Error(`mosquitto exited with ${child.exitCode}; check ${file}`);
        await new Promise((resolve) => setTimeout(resolve, 10));
      }
    },
    async kill() {
      if (child === null || child.exitCode !== null || child.signalCode !== null) return;
      const ended = once(child, 'exit');
      child.kill('SIGKILL');
      await ended;
    },
  };
}
