/** Recent logins that the embedded broker refused, each with its cause. */
import { MINUTE_MS } from '../../platform/util/time.ts';

export interface Login {
  /** Null: the client sent no user name. */
  readonly user: string | null;
  /** Null: unknown, so any successful login may be this device's. */
  readonly clientId: string | null;
}

export interface RefusedLogin extends Login {
  readonly cause: 'unknown-user' | 'no-password' | 'short-password' | 'wrong-password' | 'mqtt-5';
}

/** Devices retry more often than this, so an older refusal is of one that is gone. */
const KEPT_MS = 10 * MINUTE_MS;
const MAX_ENTRIES = 8;

export class RefusedLogins {
  readonly #monotonicMs: () => number;
  #entries: (RefusedLogin & { readonly atMs: number })[] = [];

  constructor(monotonicMs = () => performance.now()) {
    this.#monotonicMs = monotonicMs;
  }

  /** Keeps the newest refusal of each user name. */
  add(login: RefusedLogin): void {
    const others = this.#entries.filter(({ user }) => user !== login.user);
    this.#entries = [...others, { ...login, atMs: this.#monotonicMs() }].slice(-MAX_ENTRIES);
  }

  /** Call after a successful login. The client id recognises a device whose user name was corrected. */
  clear({ user, clientId }: Login): void {
    const ids = [clientId, null];
    this.#entries = this.#entries.filter((entry) => entry.user !== user && !ids.includes(entry.clientId));
  }

  list(): RefusedLogin[] {
    return this.#entries.filter(({ atMs }) => this.#monotonicMs() - atMs < KEPT_MS);
  }
}
