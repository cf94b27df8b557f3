import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer } from 'node:tls';
import { expect, it, onTestFinished } from 'vitest';
import { findMethod } from '../daemon/rpc/schema/methods.ts';
import { exampleHandlers, startTestServer, temporaryFolder } from '../daemon/rpc/testing/server.ts';
import { WattmeshError } from '../platform/util/errors.ts';
import { createClient } from './client.ts';

const ID = 'ab'.repeat(32);

function openClient(options) {
  const client = createClient(options);
  onTestFinished(client.close);
  return client;
}

/** A node whose main chain has one block for each letter, the first at height 0. */
async function startChain(letters: string, { port = 0, genesisHash = 'g' } = {}) {
  const listBlocks = () =>
    [...letters].map((hash, height) => ({ hash, height, parent: letters[height - 1] }));
  const handlers = exampleHandlers({
    node_info: () => ({ genesisHash }),
    chain_getBlocks: ({ from, order }) =>
      order === 'desc'
        ? { items: listBlocks().reverse() }
        : {
            items: listBlocks().slice(from, from + 2),
            nextFrom: from + 2 < letters.length ? from + 2 : null,
          },
  });
  const node = await startTestServer({ handlers, port, checkResults: false });

  /** Announces only the tip, as if the other events had been dropped. */
  const change = (next: string) => {
    letters = next;
    node.server.emit('newBlock', listBlocks().at(-1));
  };
  return { ...node, change };
}

async function follow({ url, token }, options = {}) {
  const client = openClient({ url, token });
  const hashes: string[] = [];
  const subscription = await client.subscribe('newBlock', ({ data }) => hashes.push(data.hash), {
    resume: true,
    ...options,
  });
  return { client, ...subscription, seen: () => hashes.join('') };
}

it('resumes after a restart with a new token, from the fork of a reorganisation that it missed', async () => {
  const first = await startChain('abcde');
  const { client, seen, closed } = await follow(first, { fromHeight: 1 });
  await expect.poll(seen).toBe('bcde');

  await first.server.stop();
  const second = await startChain('abcDEFG', { port: first.port });
  await expect.poll(seen).toBe('bcdeDEFG');

  second.change('abcdefghi');
  await expect.poll(seen).toBe('bcdeDEFGdefghi');

  client.close();
  await closed;
  await expect.poll(() => second.server.stats().clients).toBe(0);
});

it('tells the subscriber which blocks a shorter chain has replaced', async () => {
  const node = await startChain('abcde');
  const events = [];
  await openClient(node.url).subscribe('newBlock', (event) => events.push(event), { resume: true });
  node.change('abCD');

  await expect.poll(() => events).toHaveLength(2);
  expect(events.map(({ replaced }) => replaced)).toEqual([
    { depth: 3, forkHeight: 1, forkHash: 'b', oldHeight: 4, oldHash: 'e' },
    undefined,
  ]);
});

it('starts at the tip, and can be ended while the node is down', async () => {
  const node = await startChain('abc');
  const { seen, closed, unsubscribe } = await follow(node);
  node.change('abCD');
  await expect.poll(seen).toBe('CD');

  await node.server.stop();
  await unsubscribe();
  await closed;
});

it('resumes neither another chain nor another topic', async () => {
  const node = await startChain('abc');
  const { client, closed } = await follow(node);
  await expect(client.subscribe('meter', () => {}, { resume: true })).rejects.toThrow('cannot be resumed');

  const failure = closed.catch((error) => error.message);
  await node.server.stop();
  await startChain('wxyz', { port: node.port, genesisHash: 'other' });
  expect(await failure).toContain('another chain');
});

it.each([
  [{}, 'TX_NOT_FOUND pending included final', 'included'],
  [{ until: 'final' }, 'included pending confirmed final', 'final'],
  [{ until: 'final' }, 'included TX_DROPPED final', 'TX_DROPPED'],
  [{ timeoutMs: 1 }, 'pending pending', 'TX_WAIT_TIMEOUT'],
  [{ timeoutMs: 1 }, 'TX_NOT_FOUND TX_NOT_FOUND', 'TX_NOT_FOUND'],
  [{ until: 'finalised' }, 'included', 'USAGE'],
])('waits with %j through %s: %s', async (options, history, expected) => {
  const answers = history.split(' ');
  const handlers = exampleHandlers({
    tx_get() {
      const status = answers.shift()!;
      if (status.startsWith('TX_'))
        throw new WattmeshError({ code: status, message: status, remedy: 'none' });
      return { ...findMethod('tx_get')!.example().result, status };
    },
  });
  const { url } = await startTestServer({ handlers });

  const waited = openClient(url).waitForTransaction(ID, options);
  expect(
    await waited.then(
      ({ status }) => status,
      ({ code }) => code,
    ),
  ).toBe(expected);
});

it("speaks HTTPS and WSS with a proxy's login and the token, and checks the certificate", async () => {
  const cwd = await temporaryFolder();
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out cert -subj /CN=node';
  execFileSync('openssl', [...request.split(' '), '-addext', 'subjectAltName=IP:127.0.0.1'], {
    cwd,
    stdio: 'pipe',
  });
  const [key, cert] = ['key', 'cert'].map((name) => readFileSync(join(cwd, name), 'utf8'));

  const node = await startChain('ab');
  let received = '';
  const proxy = createServer({ key, cert }, (socket) => {
    pipeline(socket, connect(node.port, '127.0.0.1'), socket, () => socket.destroy());
    socket.on('data', (part) => {
      received += part;
    });
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void proxy.close());
  await once(proxy, 'listening');
  const url = `https://Aladdin:open%20sesame@127.0.0.1:${proxy.address().port}`;

  const client = openClient({ url, ca: cert, token: node.token });
  expect(await client.call('node_shutdown')).toEqual({ accepted: true });
  const event = await new Promise((resolve) => client.subscribe('newBlock', resolve, { fromHeight: 1 }));
  expect(event.data.hash).toBe('b');
  // The example of RFC 7617.
  expect(received.match(/Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==/g)).toHaveLength(2);

  const wary = openClient(url);
  for (const attempt of [() => wary.call('node_info'), () => wary.subscribe('newBlock', () => {})]) {
    await expect(attempt()).rejects.toMatchObject({
      message: expect.not.stringContaining('sesame'),
      remedy: expect.stringContaining('certificate'),
    });
  }
});
