/** Fails a fast test file that prints, because stray text in a passing run looks like an error. */
import { afterAll, expect } from 'vitest';

/** These depend on the version of Node.js, not on the test. */
const RUNTIME_NOTICE = /^\(node:\d+\) .*(Deprecation|Experimental)Warning/;

const printed: string[] = [];

// Not spies: many tests restore all mocks.
for (const stream of [process.stdout, process.stderr]) {
  const { write } = Object.getPrototypeOf(stream);
  stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
    const text = Buffer.from(chunk).toString();
    if (!RUNTIME_NOTICE.test(text)) printed.push(text);
    return write.call(stream, chunk, ...rest);
  };
}

afterAll(async () => {
  // A process warning is printed in the next tick, which a file of synchronous tests never reaches.
  await new Promise((resolve) => process.nextTick(resolve));
  expect(printed.join(''), "a test printed; capture that with vi.spyOn(process.stdout, 'write')").toBe('');
});
