/** Runs meters that publish at a steady rate as a child process, for kill tests. */
import { join } from 'node:path';
import { brokerPassword } from '../credentials.ts';
import { createMeterPublisher, type MeterPublisher } from '../publisher.ts';
import { CHILD_SECRET, silentLog as log, registersAt } from './helpers.ts';

export interface MetersArguments {
  url: string;
  meters: string[];
  /** Total rate of all meters. */
  perSecond: number;
  spoolDir: string;
  confirm: 'puback' | 'stored';
}

const TICK_MS = 10;
const SETTLE_MS = 120_000;

function publishNext(publisher: MeterPublisher, last: Map<string, number>): void {
  const sequence = (last.get(publisher.meterId) ?? 0) + 1;
  const published = publisher.publish({ sequence, atMs: Date.now(), powerW: 3600, ...registersAt(sequence) });
  if (published !== sequence) throw new Error(`sequence ${published} where ${sequence} was due`);
  last.set(publisher.meterId, sequence);
}

/** Prints the summed `stats` periodically; on SIGTERM, delivers all queued readings and prints the last sequences. */
async function main(given: MetersArguments): Promise<void> {
  const last = new Map<string, number>();
  const publishers = await Promise.all(
    given.meters.map(async (meterId) => {
      const publisher = await createMeterPublisher({
        url: given.url,
        meterId,
        password: brokerPassword(CHILD_SECRET, meterId),
        confirm: given.confirm,
        spoolFile: join(given.spoolDir, meterId),
        nowMs: Date.now,
        log,
        retryMs: 50,
        resendMs: 1000,
      });
      if (publisher.lastSequence() !== null) last.set(meterId, publisher.lastSequence()!);
      return publisher;
    }),
  );
  const sum = () => {
    const stats = publishers.map((publisher) => publisher.stats());
    const total = (field: 'published' | 'confirmed' | 'dropped' | 'resent' | 'waiting') =>
      stats.reduce((value, each) => value + each[field], 0);
    return {
      published: total('published'),
      confirmed: total('confirmed'),
      dropped: total('dropped'),
      resent: total('resent'),
      waiting: total('waiting'),
    };
  };
  const startedMs = performance.now();
  let made = 0;
  const work = setInterval(() => {
    const due = Math.floor(((performance.now() - startedMs) * given.perSecond) / 1000);
    // After a stall, skip the backlog instead of publishing it in one burst.
    const most = Math.min(due, made + given.perSecond / 10);
    for (; made < most; made++) publishNext(publishers[made % publishers.length]!, last);
    made = Math.max(made, due);
  }, TICK_MS);
  const report = setInterval(() => process.stdout.write(`${JSON.stringify(sum())}\n`), 100);
  process.on('SIGTERM', async () => {
    clearInterval(work);
    clearInterval(report);
    const settled = await Promise.all(publishers.map((publisher) => publisher.settled(SETTLE_MS)));
    await Promise.all(publishers.map((publisher) => publisher.close()));
    const result = { ...sum(), settled: settled.every(Boolean), last: Object.fromEntries(last) };
    process.stdout.write(`${JSON.stringify(result)}\n`, () => process.exit(0));
  });
}

await main(JSON.parse(process.argv[2]!) as MetersArguments);
