/** Typical uses of what 0.9.0 added. This file compiles against that release; never edit it to make a test pass. */
import type { Client, Subscription } from 'wattmesh';
import { startTestnet } from 'wattmesh/testnet';

export async function hasLostLine(subscription: Subscription): Promise<boolean> {
  await subscription.closed;
  return subscription.closeReason === 'no-answer' || subscription.closeReason === 'connection-lost';
}

export async function countNewBlocks(client: Client): Promise<number> {
  const { height, from } = await client.call('lab_advance', { steps: 2, waitSeconds: 60 });
  return height - from.height;
}

export async function describeVerdict(): Promise<string> {
  await using net = await startTestnet({ miners: 2 });
  const { status, unjudgedWrites, lastJudgedStep, notAwaited } = await net.check({ awaitWrites: true });
  return (
    notAwaited ??
    `${status} up to step ${lastJudgedStep.toFixed()}, ${unjudgedWrites.toFixed()} writes unjudged`
  );
}
