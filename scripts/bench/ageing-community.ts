/** Members with a founded community's defaults, and their transactions per step. */

import { createHash } from 'node:crypto';
import { ask, bid, contract, observation, reading } from '../../node/chain/market/testing/helpers.ts';
import { type Signer, transactionMessage } from '../../node/chain/protocol/signing.ts';
import type { Transaction, TransactionBody } from '../../node/chain/protocol/types.ts';
import { PROTOCOL_VERSION } from '../../node/chain/protocol/types.ts';
import { Terms } from '../../node/daemon/setup/founding/documents.ts';
import { deriveFounding, type Founding } from '../../node/daemon/setup/founding/genesis.ts';
import { founderHome } from '../../node/daemon/setup/founding/request.ts';
import { signRequest } from '../../node/daemon/setup/founding/signatures.ts';
import { CommunityFile } from '../../node/inputs/community/file/schema.ts';
import { signerFromSeed } from '../../node/platform/crypto/ed25519.ts';
import { fromHex } from '../../node/platform/util/bytes.ts';
import { createRng } from '../../node/platform/util/rng.ts';
import { HOUR_MS } from '../../node/platform/util/time.ts';

export const MINERS = 10;
export const STEPS_PER_DAY = 96;
export const BLOCKS_PER_DAY = 2880;
/** In varied traffic, one pair of neighbours in so many negotiates a trade, and one reading in so many is missing. */
const ONE_IN = { negotiates: 4, missing: 40 };
const ORACLES = [3, 4, 5];
/** Early enough for five years of blocks to lie in the past. */
const START_MS = Date.UTC(2020, 0, 1);

export function seedsOf(member: number) {
  const seed = (name: string) => createHash('sha256').update(`ageing/${member}/${name}`).digest('hex');
  return {
    peer: seed('peer'),
    account: seed('account'),
    meter: seed('meter'),
    oracle: seed('oracle'),
    regulator: seed('regulator'),
  };
}

export const createSigners = (key: 'account' | 'meter' | 'oracle', members: number): Signer[] =>
  Array.from({ length: members }, (_, member) => signerFromSeed(fromHex(seedsOf(member)[key])!));

export function foundCommunity(members: number): Founding {
  const file = CommunityFile.parse({
    name: 'ageing',
    timeZone: 'Europe/Dublin',
    location: { latitude: 53.35, longitude: -6.26 },
    stepMinutes: 15,
    tariff: { buyPerKwh: 0.3, feedInPerKwh: 0.1 },
    members: Array.from({ length: members }, (_, member) => ({ name: `Home ${member}` })),
  });
  return foundFromFile(file, seedsOf, { timeMs: START_MS - HOUR_MS, calendarStartMs: START_MS });
}

/** Founds a community as `genesis build` does by default. Its first members mine, and hold the authorities' keys. */
export function foundFromFile(
  file: CommunityFile,
  deriveSeeds: (member: number) => Parameters<typeof signRequest>[1],
  times: { timeMs: number; calendarStartMs: number },
): Founding {
  const terms = Terms.parse(file);
  const requests = file.members.map(({ name }, member) =>
    signRequest(
      { name, terms, home: founderHome(file, member), mines: member < MINERS, address: null },
      deriveSeeds(member),
    ),
  );

  return deriveFounding(requests, {
    protocol: PROTOCOL_VERSION,
    ...times,
    rehearsal: null,
    sealedOrders: false,
    regulators: [0, 1, 2],
    regulatorThreshold: 2,
    oracles: ORACLES,
  });
}

/**
 * All members trade in every step. Buyers and sellers swap daily, so that none reaches the credit limit. Varied
 * traffic also has negotiated trades and missing readings.
 */
export function createTraffic(genesisRoot: Uint8Array, members: number, isVaried: boolean) {
  const accounts = createSigners('account', members);
  const meters = createSigners('meter', members);
  const oracles = createSigners('oracle', members);

  const registers = meters.map(() => ({ importWh: 0, exportWh: 0 }));
  const rng = createRng(1n);
  const buys = (step: number, member: number) => (member + Math.floor(step / STEPS_PER_DAY)) % 2 === 0;
  const plannedWh = (step: number, member: number) => 60 + ((7 * step + 13 * member) % 41);
  const signed = (body: TransactionBody, ...signers: Signer[]): Transaction => ({
    body,
    signatures: signers.map((signer) => signer.sign(transactionMessage(genesisRoot, body))),
  });

  const negotiate = (step: number, buyer: number): Transaction[] => {
    const seller = (buyer + 1) % members;
    if (!buys(step, buyer) || buys(step, seller) || rng.below(ONE_IN.negotiates) > 0) return [];

    const terms = { energyWh: 10 + rng.below(20), price: 150_000 + rng.below(50_000), expiryHeight: 2 ** 31 };
    return [signed(contract({ step, seller, buyer, ...terms }), accounts[seller]!, accounts[buyer]!)];
  };

  return {
    orders: (step: number): Transaction[] => [
      ...ORACLES.map((member, oracle) => signed(observation(step, oracle, 100_000), oracles[member]!)),
      ...(isVaried ? accounts.flatMap((_, buyer) => negotiate(step, buyer)) : []),
      ...accounts.map((signer, account) => {
        const order = { step, account, energyWh: plannedWh(step, account) };
        const margin = rng.below(40_000);
        const body = buys(step, account)
          ? bid({ ...order, limit: 280_000 - margin })
          : ask({ ...order, limit: 110_000 + margin });
        return signed(body, signer);
      }),
    ],
    /** Call once per step, in order. */
    readings: (step: number): Transaction[] =>
      registers.flatMap((register, member) => {
        register[buys(step, member) ? 'importWh' : 'exportWh'] +=
          plannedWh(step, member) + rng.below(21) - 10;
        if (isVaried && rng.below(ONE_IN.missing) === 0) return [];
        return signed(reading(step, member, register.importWh, register.exportWh), meters[member]!);
      }),
  };
}
