import { onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { until } from '../../../platform/util/testing/until.ts';
import { SAMPLE_SUMMARY } from '../schema/samples.ts';
import { callBody } from './server.ts';

// biome-ignore lint/suspicious/noExplicitAny: tests look into messages of any shape
export type Message = any;

interface TestClient {
  socket: WebSocket;
  messages: Message[];
  call(method: string, params?: unknown): Promise<Message>;
  events(): Message[];
}

export async function client(url: string, headers: Record<string, string> = {}): Promise<TestClient> {
  const socket = new WebSocket(url.replace('http', 'ws'), { headers });
  onTestFinished(() => socket.terminate());
  const messages: Message[] = [];
  socket.on('message', (data) => messages.push(JSON.parse(String(data))));
  await new Promise((resolve, reject) => {
    socket.once('open', resolve);
    socket.once('error', reject);
  });
  let nextId = 1;
  return {
    socket,
    messages,
    async call(method, params) {
      const id = nextId++;
      socket.send(JSON.stringify(callBody(method, params, id)));
      await until(`answer ${id}`, () => messages.some((message) => message.id === id));
      return messages.find((message) => message.id === id);
    },
    events: () => messages.filter((message) => message.method === 'sub_event').map((event) => event.params),
  };
}

export const block = (height: number) => ({
  ...SAMPLE_SUMMARY,
  height,
  hash: height.toString(16).padStart(64, '0'),
});
