/** Runs a gateway as a child process, with an embedded or external broker, for kill tests and measurements. */
import { startBroker } from '../broker.ts';
import { connectGateway } from '../external.ts';
import { createGateway } from '../gateway.ts';
import { openReadingStore } from '../reading-store.ts';
import { CHILD_SECRET, silentLog as log, sourceOf } from './helpers.ts';

export interface GatewayArguments {
  dir: string;
  meters: string[];
  /** URL of a broker; null: embedded, on `port`. */
  url: string | null;
  port: number;
  protocolVersion: 4 | 5;
}

/** Prints `ready` once it accepts readings and statistics on SIGUSR2; exits on SIGTERM. */
async function main(given: GatewayArguments): Promise<void> {
  const store = await openReadingStore({
    dir: given.dir,
    meters: given.meters,
    log,
    nowMs: Date.now,
    monotonicMs: () => performance.now(),
  });
  const gateway = createGateway({
    store,
    meters: given.meters.map((meterId) => sourceOf({ meterId })),
    nowMs: Date.now,
    verify: () => false,
  });
  const { meters, meterOf, receive } = gateway;
  const transport =
    given.url === null
      ? await startBroker({
          host: '127.0.0.1',
          port: given.port,
          meters,
          meterOf,
          receive,
          secret: CHILD_SECRET,
          log,
        })
      : await connectGateway({
          url: given.url,
          clientId: 'wattmesh-child',
          protocolVersion: given.protocolVersion,
          gateway,
          availabilityTopic: 'wattmesh/child/availability',
          log,
          retryMs: 50,
        });
  process.on('SIGUSR2', () => {
    process.stdout.write(`${JSON.stringify({ counters: store.counters(), syncMs: store.syncMs() })}\n`);
  });
  process.on('SIGTERM', async () => {
    await transport.close();
    await store.close();
    process.exit(0);
  });
  process.stdout.write('ready\n');
}

await main(JSON.parse(process.argv[2]!) as GatewayArguments);
