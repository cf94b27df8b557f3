/** The thread that owns a test's network. Its clocks and timers are its own, so the test may mock or block the others. */
import { parentPort } from 'node:worker_threads';
import type { Subscription } from '../../node/library/client.ts';
import { installHasher } from '../../node/platform/crypto/hasher.ts';
import type { TestnetOptions } from './interface.ts';
import { type LaunchedKit, launchKit } from './launch.ts';
import { describeFailure, type Launched, type NetMethod, type Reply, type Request } from './messages.ts';

const port = parentPort!;
const interruption = new AbortController();
const subscriptions = new Map<number, Subscription>();
let kit: LaunchedKit;

const send = (reply: Reply): void => port.postMessage(JSON.stringify(reply));

/** The kit checks what a JavaScript caller passes, so the arguments stay untyped here. */
const OPERATIONS = {
  async launch(options: TestnetOptions): Promise<Launched> {
    await installHasher();
    kit = await launchKit(options, interruption.signal);
    return { dir: kit.net.dir, nodes: kit.nodes };
  },
  halt: () => kit.halt(),
  keep: () => kit.keep(),
  call: (name: string, method: never, params: never) => kit.net.node(name).call(method, params),
  async subscribe(subscription: number, name: string, topic: never, options: never): Promise<void> {
    const onEvent = (event: unknown): void => send({ subscription, event });
    subscriptions.set(subscription, await kit.net.node(name).subscribe(topic, onEvent, options));
  },
  unsubscribe: (subscription: number) => subscriptions.get(subscription)!.unsubscribe(),
  async awaitEnd(number: number): Promise<Subscription['closeReason']> {
    const subscription = subscriptions.get(number)!;
    await subscription.closed;
    return subscription.closeReason;
  },
};

async function serve({ id, operation, args }: Request): Promise<void> {
  try {
    const run = OPERATIONS[operation as keyof typeof OPERATIONS] ?? kit.net[operation as NetMethod];
    send({ id, result: await (run as (...given: unknown[]) => unknown)(...args) });
  } catch (error) {
    const { aborted, reason } = interruption.signal;
    const isInterrupted = aborted && (error === reason || (error as Error).name === 'AbortError');
    send({ id, failure: isInterrupted ? 'aborted' : describeFailure(error) });
  }
}

port.on('message', (request: Request | 'abort') =>
  request === 'abort' ? interruption.abort() : void serve(request),
);
