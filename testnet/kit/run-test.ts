/** Runs a test on a testnet of its own. Unlike `close`, it sees the test fail, and can keep the evidence. */
import { existsSync } from 'node:fs';
import { shellWord } from '../../node/platform/util/shell-word.ts';
import { usageError } from '../../node/platform/util/usage-error.ts';
import type { Testnet, TestnetOptions } from './interface.ts';
import { type Remote, startRemote } from './remote.ts';

/** A runner's sandbox has its own `Error`, and a test may throw anything. */
const readMessage = (thrown: unknown): string => String((thrown as Error | null)?.message ?? thrown);

/** Closes the testnet of a failed test. Returns a new error, because runners may print the message that one was created with. */
async function keepEvidence({ net, keep }: Remote, cause: unknown): Promise<Error> {
  const lines = [readMessage(cause)];

  // The test's own failure stays the news.
  await keep()
    .then(net.close)
    .catch((error: unknown) => lines.push(`Closing the testnet failed too: ${readMessage(error)}`));

  if (existsSync(net.dir))
    lines.push(
      `The testnet's folder is kept. To see what happened: wattmesh testnet history --dir ${shellWord(net.dir)}`,
    );
  return Object.assign(new Error(lines.join('\n'), { cause }), { logs: net.dir });
}

export async function runTest<T>(
  options: TestnetOptions,
  test: (net: Testnet) => T | Promise<T>,
): Promise<T> {
  if (typeof test !== 'function') {
    throw usageError(
      'withTestnet() needs options and a function',
      'for example: withTestnet({}, async (net) => net.advance({ steps: 2 }))',
    );
  }

  const remote = await startRemote(options);
  const { net, halt } = remote;

  let result: T;
  try {
    // A test that closes the network itself may still fail afterwards.
    result = await test({ ...net, close: halt, [Symbol.asyncDispose]: halt });
  } catch (cause) {
    throw await keepEvidence(remote, cause);
  }

  await net.close();
  return result;
}
