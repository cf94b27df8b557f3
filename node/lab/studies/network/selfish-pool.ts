/**
 * A selfish miner by algorithm 1 of Eyal and Sirer, "Majority is not enough", 2014. It runs the real core, which
 * chooses its branch; this decides only when its blocks are published.
 */

import { BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { decode } from '../../../chain/protocol/codec.ts';
import { messageId, perform } from '../../simulation/engine/machine.ts';
import type { Adversary, Machine, Observer } from '../../simulation/engine/world.ts';

export interface SelfishPool extends Adversary {
  /** Call it after each event of the pool's node. */
  react: NonNullable<Observer['onEvent']>;
}

/** The share of the chain that a selfish pool gets if it wins no ties: equation 8 with γ = 0. */
export function predictSelfishShare(alpha: number): number {
  return (4 * alpha ** 2 * (1 - alpha) ** 2 - alpha ** 3) / (1 - alpha * (1 + (2 - alpha) * alpha));
}

const readHeight = (announcement: Uint8Array): number =>
  decode(BlockAnnouncement, announcement)!.signedHeader.header.body.height;

/** With `relaysLast`, its answer to a block leaves before that block does, so it wins the ties behind it. */
export function createSelfishPool(relaysLast: boolean): SelfishPool {
  const relays: (() => void)[] = [];
  let withheld: { height: number; bytes: Uint8Array }[] = [];
  let publicHeight = 0;
  let isTied = false;

  const publishUpTo = (machine: Machine, height: number): void => {
    for (const block of withheld.filter((each) => each.height <= height)) {
      publicHeight = Math.max(publicHeight, block.height);
      machine.world.network.publish(machine.index, 'block', messageId(machine, 'block'), block.bytes);
    }
    withheld = withheld.filter((each) => each.height > height);
  };

  const answerBlock = (machine: Machine, height: number): void => {
    if (height <= publicHeight) return;
    publicHeight = height;

    // With no lead left it races, with one block it overrides, and with more it only matches the public height.
    const lead = (withheld.at(-1)?.height ?? 0) - height;
    isTied = lead === 0;
    publishUpTo(machine, lead <= 1 ? Number.POSITIVE_INFINITY : height);
  };

  return {
    kind: 'selfish pool',
    perform(machine, effect) {
      if (relaysLast && effect.type === 'verdict') {
        relays.push(() => perform(machine, effect));
        return true;
      }

      // The core leaves even a longer branch once the others have justified theirs, and the lead is then lost.
      if (effect.type === 'notify' && effect.notice.type === 'tip' && effect.notice.disconnected.length > 0) {
        withheld = [];
        publicHeight = machine.core!.chain.tip().height;
        isTied = false;
      }
      if (effect.type !== 'publish' || effect.topic !== 'block') return false;

      // A new block is kept, unless it decides a tie.
      withheld.push({ height: readHeight(effect.bytes), bytes: effect.bytes });
      if (isTied) publishUpTo(machine, Number.POSITIVE_INFINITY);
      isTied = false;
      return true;
    },
    // Peers would otherwise fetch the withheld blocks.
    answer: (_, asked) => (withheld.length > 0 && asked.protocol !== 'status' ? null : undefined),
    react(machine, event) {
      if (event.type === 'gossip' && event.topic === 'block') answerBlock(machine, readHeight(event.bytes));
      for (const relay of relays.splice(0)) relay();
    },
  };
}
