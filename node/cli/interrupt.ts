/** Interrupts long commands: on a termination signal, and when nobody reads their output any more. */
import { yieldToSignal } from '../platform/time/yield.ts';
import { EXIT } from '../platform/util/error-codes/categories.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { printError } from './output.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** One Ctrl-C may arrive twice within this time: from the terminal, and forwarded by npm. */
const ECHO_MS = 250;

const active = new Set<AbortController>();

/** Aborts the work of every `withInterrupt` in progress. */
export function interrupt(cause: string): void {
  const error = new WattmeshError({ code: 'INTERRUPTED', message: `interrupted by ${cause}`, remedy: '' });
  for (const controller of active) controller.abort(error);
}

/** Ends the process without any cleanup, for a command whose folder is gone. */
export function exitAtOnce(error: WattmeshError): never {
  printError(error);
  process.exit(EXIT.failure);
}

/** Runs `work` with a signal that aborts on an interrupt. `work` does its own cleanup, which a second Ctrl-C cuts short. */
export async function withInterrupt<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  let firstMs: number | undefined;
  const onSignal = (name: NodeJS.Signals): void => {
    firstMs ??= performance.now();
    if (name === 'SIGINT' && performance.now() - firstMs > ECHO_MS) process.exit(EXIT.interrupted);
    interrupt(name);
  };

  active.add(controller);
  for (const signal of SIGNALS) process.on(signal, onSignal);
  try {
    const result = await work(controller.signal);

    // A signal during the work's last computation would be lost with the handlers. Its delivery may take two turns.
    if (!controller.signal.aborted)
      for (let turn = 0; turn < 2; turn++) await yieldToSignal(controller.signal);
    return result;
  } finally {
    active.delete(controller);
    for (const signal of SIGNALS) process.off(signal, onSignal);
  }
}
