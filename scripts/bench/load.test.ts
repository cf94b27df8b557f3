import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { sendLoad } from './load.ts';

/** Longer than one read from a socket. */
const ANSWER = '€'.repeat(50_000);

/** Sends three requests on each of two connections, and returns how many arrived. */
async function loadServer(answerLast) {
  let requests = 0;
  const server = createServer((_, response) =>
    ++requests === 6 ? answerLast(response) : response.end(ANSWER),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    server.close().closeAllConnections();
  });

  const url = `http://127.0.0.1:${server.address().port}`;
  await sendLoad({
    url,
    readKey: 'key',
    request: '"€"',
    answer: ANSWER,
    connections: 2,
    requestsPerConnection: 3,
  });
  return requests;
}

it('sends exactly the requests that a benchmark counts', async () => {
  expect(await loadServer((response) => response.end(ANSWER))).toBe(6);
});

it('fails on a refusal', async () => {
  await expect(loadServer((response) => response.end('busy'))).rejects.toThrow('gave another answer: busy');
});

it('fails on a request that gets no answer', async () => {
  await expect(loadServer((response) => response.socket.end())).rejects.toThrow('after 2 answers');
});
