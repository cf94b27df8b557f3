/** Notes when a test will need its network's logs, and makes its failures name them. */
import { WattmeshError } from '../../node/platform/util/errors.ts';
import type { Testnet } from './interface.ts';

type Waits = Pick<Testnet, 'advance' | 'check' | 'save' | 'start'>;

/** These say all about a mistake of the caller. */
const MISTAKES: readonly string[] = [
  'USAGE',
  'NODE_UNKNOWN',
  'NODE_RUNNING',
  'TESTNET_EXISTS',
  'BUILD_MISSING',
];

/** Adds the folder of the logs to an error's message, which is all that a test runner prints. */
export function nameLogs(error: unknown, dir: string): unknown {
  if (!(error instanceof WattmeshError) || error.code === 'FOLDER_GONE') return error;

  const { code, message, remedy, details } = error;
  return new WattmeshError({
    code,
    message: `${message}${code === 'CHECK_FAILED' ? '\n' : '; '}the logs are in ${dir}`,
    remedy,
    details: { ...details, logs: dir },
  });
}

/** Calls `onFailure` for a rejected wait, and for a verdict that has not passed. */
export function watchFailures(waits: Waits, dir: string, onFailure: () => void): Waits {
  const fail = (error: unknown): never => {
    if (error instanceof WattmeshError && MISTAKES.includes(error.code)) throw error;
    onFailure();
    throw nameLogs(error, dir);
  };

  return {
    advance: (goal) => waits.advance(goal).catch(fail),
    save: (target) => waits.save(target).catch(fail),
    start: (name: string, options?: Parameters<Waits['start']>[1]) => waits.start(name, options).catch(fail),
    async check(options?: Parameters<Waits['check']>[0]) {
      const verdict = await waits.check(options).catch(fail);
      if (verdict.status === 'passed') return verdict;

      onFailure();
      return { ...verdict, logs: dir };
    },
  };
}
