/** A real Home Assistant, driven through the APIs that its own pages use. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import WebSocket from 'ws';
import { until } from '../../node/platform/util/testing/until.ts';

export const ORIGIN = 'http://127.0.0.1:8123';
export const OWNER = { username: 'owner', password: 'only-for-this-test' };
const CLIENT_ID = `${ORIGIN}/`;
const PATIENCE = { timeoutMs: 600_000, pauseMs: 1000 };

export interface State {
  entity_id: string;
  state: string;
  attributes: Record<string, unknown>;
}

export class Assistant {
  readonly #python: string;
  readonly #folder: string;
  #child: ChildProcess | null = null;
  #token = '';

  constructor(python: string, folder: string) {
    this.#python = python;
    this.#folder = folder;
  }

  get #logPath(): string {
    return join(this.#folder, 'output.log');
  }

  /** The first start also creates the owner's account. */
  async start(): Promise<void> {
    const log = openSync(this.#logPath, 'a');
    const argv = ['-m', 'homeassistant', '--config', this.#folder, '--skip-pip'];
    const child = spawn(this.#python, argv, { stdio: ['ignore', log, log] });
    this.#child = child;

    const answers = async (path: string): Promise<boolean> => {
      assert.equal(child.exitCode, null, `Home Assistant ended; see ${this.#logPath}`);
      const response = await this.#fetch(path).catch(() => null);
      return response?.ok ?? false;
    };
    if (this.#token === '') {
      await until('the onboarding', () => answers('/api/onboarding'), PATIENCE);
      await this.#onboard();
    }

    const readConfig = () => this.request<{ state: string; recovery_mode: boolean }>('/api/config');
    const isRunning = async () => (await answers('/api/config')) && (await readConfig()).state === 'RUNNING';
    await until('Home Assistant runs', isRunning, PATIENCE);
    assert(!(await readConfig()).recovery_mode, `Home Assistant is in recovery mode; see ${this.#logPath}`);
  }

  async stop(): Promise<void> {
    const child = this.#child;
    if (child === null || child.exitCode !== null || child.signalCode !== null) return;

    child.kill('SIGTERM');
    await once(child, 'exit');
  }

  /** Sends a GET, or with a body a POST. */
  async request<Result>(path: string, body?: object): Promise<Result> {
    const response = await this.#fetch(path, body);
    const text = await response.text();
    assert(response.ok, `${path}: ${response.status} ${text}`);
    return JSON.parse(text);
  }

  /** Sends a command of the WebSocket API. */
  async command<Result>(type: string, fields: object = {}): Promise<Result> {
    const socket = new WebSocket(`${ORIGIN.replace('http', 'ws')}/api/websocket`);
    const exchange = async (message?: object) => {
      if (message !== undefined) socket.send(JSON.stringify(message));
      return JSON.parse(String((await once(socket, 'message'))[0]));
    };

    try {
      await exchange();
      await exchange({ type: 'auth', access_token: this.#token });
      const { success, result, error } = await exchange({ id: 1, type, ...fields });
      assert(success, `${type}: ${JSON.stringify(error)}`);
      return result;
    } finally {
      socket.close();
    }
  }

  async readStates(): Promise<Map<string, State>> {
    const states = await this.request<State[]>('/api/states');
    return new Map(states.map((state) => [state.entity_id, state]));
  }

  async act(action: string, entityId: string, data: object = {}): Promise<void> {
    await this.request(`/api/services/${action.replace('.', '/')}`, { entity_id: entityId, ...data });
  }

  /** The warnings and errors of all its runs, each with its traceback. */
  listComplaints(): string[] {
    const records = readFileSync(this.#logPath, 'utf8').split(/^(?=\d{4}-\d\d-\d\d )/m);
    return records.filter((record) => /^\S+ \S+ (?:WARNING|ERROR|CRITICAL)/.test(record));
  }

  #fetch(path: string, body?: object): Promise<Response> {
    const headers = this.#token === '' ? {} : { authorization: `Bearer ${this.#token}` };
    return fetch(ORIGIN + path, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
  }

  async #onboard(): Promise<void> {
    const user = { ...OWNER, name: 'Owner', language: 'en', client_id: CLIENT_ID };
    const { auth_code: code } = await this.request<{ auth_code: string }>('/api/onboarding/users', user);

    const body = new URLSearchParams({ grant_type: 'authorization_code', code, client_id: CLIENT_ID });
    const response = await fetch(`${ORIGIN}/auth/token`, { method: 'POST', body });
    this.#token = ((await response.json()) as { access_token: string }).access_token;

    await this.request('/api/onboarding/core_config', {});
    await this.request('/api/onboarding/analytics', {});
    await this.request('/api/onboarding/integration', { client_id: CLIENT_ID, redirect_uri: CLIENT_ID });

    // The first token expires after half an hour.
    this.#token = await this.command('auth/long_lived_access_token', { client_name: 'checks', lifespan: 1 });
  }
}
