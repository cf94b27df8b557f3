/** For tests only: lets the commands in this process start fake nodes, and shows what reaches them. */
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';
import * as nodeScript from '../../node/platform/files/node-script.ts';
import { writeFakeNode } from './fake-node.ts';

interface Start {
  /** Of a shared process: `n04+n05`. */
  name: string;
  pid: number;
  args: string[];
  isPaced: boolean;
  /** From the environment. */
  rpcPort?: string;
}

export interface FakeNodes {
  /** A temporary folder, which also holds the user's state. */
  home: string;
  /** The last start of each process, by its name. */
  readStarts(): Record<string, Start>;
  /** The parameters of each node's last call of a method. */
  readCalls(method: string): Record<string, unknown>;
  /** Such as `SIGKILL n02`, in the order in which they were sent. */
  listSignals(): string[];
  /** Forgets the calls and signals so far. */
  forget(): void;
  /** Any fake that still runs exits by itself. */
  remove(): void;
}

function readLines<T>(path: string): T[] {
  const lines = readFileSync(path, 'utf8').split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}

export function installFakeNodes(): FakeNodes {
  const home = realpathSync(mkdtempSync(join(tmpdir(), 'wattmesh-fakes-')));
  const startsPath = join(home, 'starts.jsonl');
  const callsPath = join(home, 'calls.jsonl');
  for (const path of [startsPath, callsPath]) writeFileSync(path, '');

  vi.stubEnv('XDG_STATE_HOME', home);
  vi.spyOn(nodeScript, 'nodeScriptPath').mockReturnValue(writeFakeNode(home));
  const kill = vi.spyOn(process, 'kill');

  return {
    home,
    readStarts: () => Object.fromEntries(readLines<Start>(startsPath).map((start) => [start.name, start])),
    readCalls(method) {
      const calls = readLines<{ name: string; method: string; params: unknown }>(callsPath);
      const wanted = calls.filter((call) => call.method === method);
      return Object.fromEntries(wanted.map(({ name, params }) => [name, params]));
    },
    listSignals() {
      const names = new Map(readLines<Start>(startsPath).map(({ pid, name }) => [pid, name]));
      return kill.mock.calls.flatMap(([pid, signal]) =>
        signal === 0 ? [] : `${signal} ${names.get(pid) ?? pid}`,
      );
    },
    forget() {
      kill.mockClear();
      writeFileSync(callsPath, '');
    },
    remove() {
      vi.restoreAllMocks();
      vi.unstubAllEnvs();
      rmSync(home, { recursive: true, force: true });
    },
  };
}
