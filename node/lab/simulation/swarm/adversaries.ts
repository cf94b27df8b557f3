/** Behaviours of hostile members. Each has the keys and the view of an honest node. */
import { latestTimestampMs } from '../../../chain/consensus/header.ts';
import { BID } from '../../../chain/market/clearing/interface.ts';
import { announce, BlockAnnouncement } from '../../../chain/protocol/announcement.ts';
import { blockId, createBody, decode, encode, transactionsRoot } from '../../../chain/protocol/codec.ts';
import { headerMessage } from '../../../chain/protocol/signing.ts';
import type { Block, HeaderBody } from '../../../chain/protocol/types.ts';
import {
  BlocksAnswer,
  BlocksRequest,
  HeadersAnswer,
  Status,
  TransactionBatch,
} from '../../../chain/protocol/wire.ts';
import { type Adversary, later, type Machine, wallMs } from '../engine/world.ts';
import type { AdversaryKind } from './plan.ts';

export function createAdversary(kind: AdversaryKind): Adversary {
  return { kind, ...MAKE[kind]() };
}

type Behaviour = Omit<Adversary, 'kind'>;

const MAKE: Readonly<Record<AdversaryKind, () => Behaviour>> = {
  withhold,
  selfish,
  // Two computers with one key: each is honest, together they sign on every branch (Bano et al., Twins, 2020).
  twin: () => ({}),
  'time-early': () => ({ timestampMs: (_, earliestMs) => earliestMs }),
  'time-late': () => ({
    timestampMs: (machine, earliestMs) =>
      Math.max(earliestMs, latestTimestampMs(wallMs(machine), machine.world.rules.genesis.params.spacingMs)),
  }),
  'bad-body': badBody,
  'bad-state': badState,
  spam,
  flood,
  stall,
};

/** Withholds blocks, temporarily or for ever. */
function withhold(): Behaviour {
  return {
    perform(machine, effect) {
      if (effect.type !== 'publish' || effect.topic !== 'block') return false;
      const { spacingMs } = machine.world.rules.genesis.params;
      if (machine.rng.below(3) > 0) {
        later(machine, machine.rng.next() * 6 * spacingMs, () => publish(machine, effect.bytes));
      }
      return true;
    },
  };
}

/** Mines a private branch and publishes it when the others catch up (Eyal, Sirer 2014). */
function selfish(): Behaviour {
  const secret: Uint8Array[] = [];
  let secretHeight = 0;

  return {
    perform(machine, effect) {
      if (effect.type !== 'publish' || effect.topic !== 'block') return false;
      secret.push(effect.bytes);
      secretHeight = decode(BlockAnnouncement, effect.bytes)!.signedHeader.header.body.height;
      if (secret.length > 20) for (const bytes of secret.splice(0)) publish(machine, bytes);
      return true;
    },
    answer: (_, asked) => (secret.length > 0 && asked.protocol !== 'status' ? null : undefined),
    tick(machine) {
      if (secret.length === 0) return;

      const { chain } = machine.core!;
      const overtaken = chain.tip().height > secretHeight;
      let publicHeight = 0;
      for (const other of machine.world.machines) {
        if (other !== machine) publicHeight = Math.max(publicHeight, other.core?.chain.tip().height ?? 0);
      }

      if (!overtaken && publicHeight < secretHeight - 1) return;
      for (const bytes of secret.splice(0)) publish(machine, bytes);
    },
  };
}

function publish(machine: Machine, bytes: Uint8Array): void {
  const { network } = machine.world;
  network.publish(machine.index, 'block', nextId(machine, 'block'), bytes);
}

/** An announcement with the full block, so that peers need no request. */
const wholeBytes = (block: Block): Uint8Array => encode(BlockAnnouncement, announce(block));

/** The node's own block that is about to be announced. */
function blockOf(machine: Machine, bytes: Uint8Array): Block {
  const { header } = decode(BlockAnnouncement, bytes)!.signedHeader;
  return machine.core!.chain.block(blockId(header).toHex())!;
}

function nextId(machine: Machine, topic: string): string {
  return `${topic}/${machine.index}/${machine.boots}/hostile ${machine.messages++}`;
}

/** Valid blocks with invalid signatures: a block's id does not cover its signature. */
const resigned: NonNullable<Behaviour['answer']> = ({ core }, { protocol, bytes }) => {
  if (protocol !== 'blocks') return undefined;
  const blocks = decode(BlocksRequest, bytes)!.map((id) => core!.chain.block(id.toHex()));
  const forged = blocks.flatMap((block) => {
    if (block === undefined) return [];
    const { header } = block.signedHeader;
    return [{ ...block, signedHeader: { header, signature: new Uint8Array(64).fill(7) } }];
  });
  return forged.length < blocks.length ? undefined : encode(BlocksAnswer, forged);
};

/** Sends a valid header with the wrong transactions first. */
function badBody(): Behaviour {
  return {
    answer: resigned,
    perform(machine, effect) {
      if (effect.type !== 'publish' || effect.topic !== 'block') return false;
      const block = blockOf(machine, effect.bytes);
      const { transactions } = block;
      const wrong = transactions.length > 0 ? transactions.slice(1) : [sampleOrder(machine)];
      publish(machine, wholeBytes({ ...block, transactions: wrong }));
      return false;
    },
  };
}

function sampleOrder(machine: Machine) {
  const account = machine.options.miner!.member;
  const payload = { side: BID, energyWh: 1, limitMicroEurPerKwh: 100_000 };
  const body = createBody({ kind: 'order', step: 1, account, sequence: 0, payload });
  return { body, signatures: [new Uint8Array(64).fill(7)] };
}

/** A block with valid work and signature but a state root that no execution produces. */
function badState(): Behaviour {
  return {
    answer: resigned,
    perform(machine, effect) {
      if (effect.type !== 'publish' || effect.topic !== 'block' || machine.rng.below(2) === 0) return false;
      const block = blockOf(machine, effect.bytes);
      const root = new Uint8Array(32).fill(machine.rng.below(256));
      publish(machine, wholeBytes(forge(machine, block, { stateRoot: root })));
      return false;
    },
  };
}

/** The block with a modified header, mined and signed again. */
function forge(machine: Machine, block: Block, change: Partial<HeaderBody>): Block {
  const { world, options } = machine;
  const body = { ...block.signedHeader.header.body, ...change };
  const header = { body, nonce: world.work.find(body, machine.rng) };
  const signature = options.miner!.signer.sign(headerMessage(world.rules.genesisRoot, header));
  return { signedHeader: { header, signature }, transactions: block.transactions };
}

/** Garbage, forged transactions and old messages. */
function spam(): Behaviour {
  const captured: Uint8Array[] = [];
  return {
    answer: resigned,
    perform(_, effect) {
      if (effect.type === 'publish' && captured.length < 50) captured.push(effect.bytes);
      return false;
    },
    tick(machine) {
      const { network } = machine.world;
      const { index, rng } = machine;

      const garbage = Uint8Array.from({ length: rng.below(200) }, () => rng.below(256));
      const forged = encode(TransactionBatch, [sampleOrder(machine)]);
      const old = captured[rng.below(Math.max(1, captured.length))];
      const messages = [garbage, forged, ...(old === undefined ? [] : [old])];

      for (const bytes of messages) {
        const topic = rng.below(2) === 0 ? 'block' : 'tx';
        network.publish(index, topic, nextId(machine, topic), bytes);
      }
    },
  };
}

/** Many signed headers with work on old parents: each starts a branch of its own. */
function flood(): Behaviour {
  return {
    answer: resigned,
    tick(machine) {
      const { chain } = machine.core!;
      const { rng, world } = machine;
      for (let i = 0; i < 2; i++) {
        const height = Math.max(1, chain.tip().height - rng.below(30));
        const node = chain.mainChainAt(height);
        const block = node === null ? undefined : chain.block(node.idHex);
        if (block === undefined) continue;

        const timestampMs = block.signedHeader.header.body.timestampMs + 1 + rng.below(100);
        const change = {
          timestampMs,
          author: machine.options.miner!.member,
          transactionsRoot: transactionsRoot([]),
        };
        publish(machine, wholeBytes(forge(machine, { ...block, transactions: [] }, change)));
      }

      world.trace.add('flood;');
    },
  };
}

/** Claims to be ahead of every peer, and serves nothing. */
function stall(): Behaviour {
  return {
    answer(machine, { protocol }) {
      if (protocol === 'blocks') return machine.rng.below(2) === 0 ? null : new Uint8Array([1, 2, 3]);
      if (protocol === 'headers') return encode(HeadersAnswer, []);

      const { chain } = machine.core!;
      const tip = chain.tip();
      return encode(Status, {
        genesisId: chain.genesis.id,
        tipId: new Uint8Array(32).fill(machine.rng.below(256)),
        tipHeight: tip.height + 1000,
        finalHeight: tip.height,
        justifiedHeight: tip.height,
        baseHeight: 0,
        work: tip.work * 2n,
      });
    },
  };
}
