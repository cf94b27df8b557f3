import { createServer, type Server } from 'node:net';
import { afterEach, expect, it } from 'vitest';
import { connect } from './connection.ts';

let server: Server | null = null;
afterEach(() => void server?.close());

it.for([
  ['127.0.0.1', '127.0.0.1'],
  ['::1', '[::1]'],
])('finds a broker at %s', async ([host, inUrl], { skip }) => {
  const opened = createServer();
  server = opened;
  const heard = new Promise<string>((resolve) => {
    opened.on('connection', (socket) =>
      socket.on('error', () => {}).once('data', (data) => resolve(data.toString('latin1'))),
    );
  });
  const failure = await new Promise<NodeJS.ErrnoException | null>((resolve) =>
    opened.once('error', resolve).listen(0, host, () => resolve(null)),
  );
  if (failure?.code === 'EADDRNOTAVAIL') skip(`this machine has no ${host}`);
  expect(failure).toBeNull();
  const { port } = opened.address() as { port: number };
  const connection = await connect({
    url: `mqtt://${inUrl}:${port}`,
    client: { clientId: 'home-7' },
    onUp: () => {},
    log: { info: () => {}, warn: () => {} },
  });
  expect(await heard).toContain('home-7');
  await connection.close();
});
