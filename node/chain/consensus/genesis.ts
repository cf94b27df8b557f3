/** The first block and the state it commits to, both functions of the genesis alone. */

import { digest64 } from '@chainsafe/as-sha256';
import { WattmeshError } from '../../platform/util/errors.ts';
import { DAY_MS } from '../../platform/util/time.ts';
import { AUCTION_RULES } from '../market/clearing/auction-rules.ts';
import { emptyReceipts } from '../market/context.ts';
import { fitsStep, leastStepMs, MAX_GENESIS_NANO_EUR, meterLimitWh } from '../market/limits.ts';
import { MAX_TEMPERATURE_CENTI_C, MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../market/observations.ts';
import { checkPredictionParams, startErrorsBps } from '../market/prediction/params.ts';
import { checkPolicy } from '../market/regulator.ts';
import { openAccount } from '../market/rules/joining.ts';
import { upgradeState } from '../market/upgrade.ts';
import { type Violation, violation } from '../market/violation.ts';
import { connectionLimitWh } from '../market/windows.ts';
import { NOBODY } from '../protocol/accounts.ts';
import { MIN_MINERS } from '../protocol/authorities.ts';
import { blockId } from '../protocol/codec.ts';
import { Receipts } from '../protocol/receipts.ts';
import { isAcceptableKey } from '../protocol/signing.ts';
import { createStateStore, type StateStore } from '../protocol/state-store.ts';
import {
  type Block,
  Genesis,
  type Genesis as GenesisValue,
  HeaderBody,
  type HeaderBody as HeaderBodyValue,
  MAX_SIGNATURES,
  MAX_STEP_ENTRIES,
  MAX_TRANSACTIONS,
  MAX_ZONES,
  STEP_RING,
  Transactions,
} from '../protocol/types.ts';
import { BASE_VERSION, genesisVersion, isKnownVersion, rulesOfVersion } from '../protocol/versions.ts';
import { NO_CONFLICTS } from './conflicts.ts';
import { FLOOR_TARGET, isBelowTarget } from './target.ts';

export function genesisRoot(genesis: GenesisValue): Uint8Array {
  return Genesis.hashTreeRoot(genesis);
}

/** Validates a genesis. Returns null if it can start a chain. */
export function checkGenesis(genesis: GenesisValue, options: { development: boolean }): Violation | null {
  const { members, miners, oracles, regulators } = genesis;
  if (!options.development && miners.length < MIN_MINERS) {
    return violation('GENESIS_MINERS', `${miners.length} miners; at least ${MIN_MINERS} outside development`);
  }
  if (miners.length === 0) return violation('GENESIS_MINERS', 'a chain needs a miner');

  const misfit = checkSpacing(genesis) ?? checkWindows(genesis);
  if (misfit) return misfit;

  // Signature libraries disagree on keys of small order, which would split the chain.
  const keys = [...members.flatMap((m) => [m.key, m.meterKey]), ...oracles, ...regulators];
  const hasFeeder = genesis.feederKey.some((byte) => byte !== 0);
  if (hasFeeder) keys.push(genesis.feederKey);
  if (!keys.every(isAcceptableKey)) return violation('GENESIS_KEY', 'a key is not an acceptable ed25519 key');
  if (hasDuplicates(members.map((m) => m.key)) || hasDuplicates(oracles) || hasDuplicates(regulators)) {
    return violation('GENESIS_KEY', 'two members, oracles or regulators have the same key');
  }

  for (const miner of miners) {
    const member = members[miner.member];
    if (member === undefined) return violation('GENESIS_MINERS', `miner ${miner.member} is not a member`);
    if (member.key.some((byte, i) => byte !== miner.key[i])) {
      return violation('GENESIS_MINERS', `the key of miner ${miner.member} differs from its member key`);
    }
  }
  if (new Set(miners.map((miner) => miner.member)).size !== miners.length) {
    return violation('GENESIS_MINERS', 'a miner is listed twice');
  }

  return (
    checkVersion(genesis) ??
    checkSizes(genesis) ??
    checkRanges(genesis) ??
    checkPolicy(genesis.policy) ??
    checkChoices(genesis) ??
    checkPrediction(genesis)
  );
}

/** An unknown version has no limit here: `checkVersion` refuses it. */
function checkSpacing(genesis: GenesisValue): Violation | null {
  const version = genesisVersion(genesis);
  if (!isKnownVersion(version)) return null;
  const { spacingMs } = genesis.params;
  const { maxSpacingMs } = rulesOfVersion(version);
  if (spacingMs >= 2000 && spacingMs <= maxSpacingMs) return null;
  return violation('GENESIS_SPACING', `invalid spacing ${spacingMs} ms: expected 2000 to ${maxSpacingMs} ms`);
}

function checkVersion(genesis: GenesisValue): Violation | null {
  const version = genesisVersion(genesis);
  if (!isKnownVersion(version)) {
    return violation('GENESIS_VERSION', `this release does not support protocol ${version}`);
  }

  // A released version never changes, so its genesis may hold no field of a later one.
  if (genesis.policy.tariff.local?.pricing !== undefined && !rulesOfVersion(version).hasPricingTerms) {
    return violation('GENESIS_VERSION', `a genesis of protocol ${version} has no pricing terms`);
  }

  const isExtended =
    genesis.version !== undefined ||
    genesis.membersOnly !== undefined ||
    genesis.policy.tariff.sharing !== undefined;
  return isExtended && !rulesOfVersion(version).hasExtensions
    ? violation(
        'GENESIS_VERSION',
        `a genesis of protocol ${BASE_VERSION} has no version, membersOnly or sharing terms`,
      )
    : null;
}

/** Validates the tables and weights of the price prediction. */
function checkPrediction({ params }: GenesisValue): Violation | null {
  const wrong = checkPredictionParams(params);
  return wrong === null ? null : violation('GENESIS_PREDICTION', wrong);
}

/** Checks that the windows and steps leave enough time for blocks, and that the open steps fit in the state. */
function checkWindows({ params, members }: GenesisValue): Violation | null {
  if (params.orderWindowMs < 12 * params.spacingMs || params.readingWindowMs < 6 * params.spacingMs) {
    return violation('GENESIS_WINDOWS', 'the order window needs 12 spacings, the reading window 6');
  }

  const leastMs = leastStepMs(params, members.length);
  if (params.stepMs < leastMs) {
    return violation(
      'GENESIS_WINDOWS',
      `steps of ${params.stepMs} ms are too short for this community, it needs ${leastMs} ms`,
    );
  }

  // The state keeps the books of open steps in a ring, so more steps would share a slot.
  const openSteps = (params.orderWindowMs + params.readingWindowMs) / params.stepMs + 2;
  if (openSteps > STEP_RING) {
    return violation(
      'GENESIS_WINDOWS',
      `the windows keep ${openSteps} steps open, the state holds ${STEP_RING}`,
    );
  }

  if (params.firstStepDelayMs < params.orderWindowMs) {
    return violation('GENESIS_WINDOWS', 'the first step begins before its order window is over');
  }
  if (DAY_MS % params.stepNominalMs !== 0) {
    return violation('GENESIS_WINDOWS', `steps of ${params.stepNominalMs} ms do not divide a day`);
  }
  return null;
}

/** Rejects values that would overflow the fields the market derives from them. */
function checkRanges(genesis: GenesisValue): Violation | null {
  const { params, members, grantNanoEur } = genesis;
  const { defaultWholesaleMicroEurPerKwh: price, defaultTemperatureCentiC: centiC } = params;
  if (Math.abs(price) > MAX_WHOLESALE_MICRO_EUR_PER_KWH || Math.abs(centiC) > MAX_TEMPERATURE_CENTI_C) {
    return violation('GENESIS_RANGE', `defaults out of range: ${price} microEUR/kWh, ${centiC} centiC`);
  }

  // The meter limit keeps the energy of every trade within 32 bits.
  const limitWh = meterLimitWh(members.length);
  if (members.some(({ connectionW }) => connectionLimitWh(genesis, connectionW) > limitWh)) {
    return violation(
      'GENESIS_RANGE',
      `a connection carries more than the ${limitWh} Wh per step of a community of ${members.length}`,
    );
  }

  const amounts = [grantNanoEur, ...members.map((member) => member.creditLimitNanoEur)];
  if (amounts.some((amount) => amount > MAX_GENESIS_NANO_EUR)) {
    return violation('GENESIS_RANGE', `the grant or a credit limit exceeds ${MAX_GENESIS_NANO_EUR} nanoEUR`);
  }
  return null;
}

/** Throws the broken genesis rule as an error with a remedy. */
export function requireGenesis(genesis: GenesisValue, options: { development: boolean }): void {
  const refused = checkGenesis(genesis, options);
  if (refused === null) return;
  throw new WattmeshError({
    code: refused.code,
    message: `invalid genesis: ${refused.message}`,
    remedy: 'choose another preset or parameters; "dev": true in node.json allows fewer than ten miners',
  });
}

/** A duplicate key would give one holder two votes. */
function hasDuplicates(keys: readonly Uint8Array[]): boolean {
  return new Set(keys.map((key) => key.toHex())).size !== keys.length;
}

/** Rejects unknown rules, sealed-order windows that do not fit, and an invalid regulator threshold. */
function checkChoices({ params, regulators, regulatorThreshold }: GenesisValue): Violation | null {
  if (params.clearingRule >= Object.keys(AUCTION_RULES).length) {
    return violation('GENESIS_RULE', `unknown clearing rule ${params.clearingRule}`);
  }

  const { sealedOrders, revealWindowMs, orderWindowMs, spacingMs } = params;
  if (sealedOrders && (revealWindowMs < 6 * spacingMs || orderWindowMs - revealWindowMs < 6 * spacingMs)) {
    return violation('GENESIS_WINDOWS', 'sealed orders need 6 spacings to commit and 6 to reveal');
  }
  if (sealedOrders && revealWindowMs > params.readingWindowMs + params.stepMs) {
    return violation('GENESIS_WINDOWS', 'a step could be settled before it was cleared');
  }

  if (regulatorThreshold < 1 || regulatorThreshold > Math.min(regulators.length, MAX_SIGNATURES)) {
    return violation(
      'GENESIS_REGULATORS',
      `${regulatorThreshold} of ${regulators.length} regulators, at most ${MAX_SIGNATURES} sign`,
    );
  }
  return null;
}

/** Checks that the maximum contents of a block fit the lists of the state and the receipts. */
function checkSizes({ params, members }: GenesisValue): Violation | null {
  if (!fitsStep(params, members.length)) {
    return violation('GENESIS_SIZE', `members x quotas exceeds the ${MAX_STEP_ENTRIES} entries of a step`);
  }
  if (params.maxBlockTransactions > MAX_TRANSACTIONS) {
    return violation('GENESIS_SIZE', `a block holds at most ${MAX_TRANSACTIONS} transactions`);
  }
  if (members.some((member) => member.neighbourhood >= MAX_ZONES)) {
    return violation('GENESIS_SIZE', `neighbourhoods are numbered 0 to ${MAX_ZONES - 1}`);
  }
  return null;
}

/** The state before the first block, in the form of the base protocol version. */
export function buildGenesisStateValue(genesis: GenesisValue) {
  const nothing = { creditNanoEur: 0n, debitNanoEur: 0n };
  const granted = genesis.grantNanoEur;
  return {
    genesisRoot: genesisRoot(genesis),
    market: {
      nextToClear: 0,
      nextToSettle: 0,
      wholesaleStepPlus1: 0,
      temperatureStepPlus1: 0,
      adminSequence: 0,
      feederImportRegisterWh: 0,
      feederExportRegisterWh: 0,
      feederNextStep: 0,
      wholesaleMicroEurPerKwh: genesis.params.defaultWholesaleMicroEurPerKwh,
      temperatureCentiC: genesis.params.defaultTemperatureCentiC,
    },
    members: genesis.members,
    accounts: genesis.members.map(() => openAccount(0)),
    reservedNanoEur: genesis.members.map(() => 0n),
    systemBalances: [
      nothing,
      nothing,
      { creditNanoEur: granted, debitNanoEur: 0n },
      { creditNanoEur: 0n, debitNanoEur: granted },
    ],
    miners: genesis.miners,
    policy: genesis.policy,
    prediction: { errorsBps: startErrorsBps(genesis.params.prediction) },
  };
}

export function createGenesisState(genesis: GenesisValue): StateStore {
  const state = createStateStore(buildGenesisStateValue(genesis));
  return upgradeState(state, { version: genesisVersion(genesis), fromStep: 0 });
}

/**
 * The block at height 0: its parent is the genesis root; its nonce is the least that meets the floor. Throws GENESIS_NONCE
 * when the known one does not.
 */
export function createGenesisBlock(genesis: GenesisValue, state: StateStore, knownNonce?: Uint8Array): Block {
  const body = {
    version: genesisVersion(genesis),
    height: 0,
    parent: genesisRoot(genesis),
    timestampMs: genesis.timeMs,
    target: FLOOR_TARGET,
    author: NOBODY,
    transactionsRoot: Transactions.hashTreeRoot([]),
    receiptsRoot: Receipts.hashTreeRoot(emptyReceipts()),
    stateRoot: state.root(),
    minersRoot: state.minersRoot(),
    conflicts: NO_CONFLICTS,
  };

  const header = { body, nonce: knownNonce ?? findLeastNonce(body) };
  if (!isBelowTarget(blockId(header), FLOOR_TARGET)) {
    throw new WattmeshError({
      code: 'GENESIS_NONCE',
      message: `the genesis was modified, or is not for protocol version ${body.version}`,
      remedy: 'run the release of wattmesh that made this chain, or start a new chain with this one',
    });
  }
  return { signedHeader: { header, signature: new Uint8Array(64) }, transactions: [] };
}

/** The id is the hash of the body root and the nonce, so the body is hashed once for all attempts. */
function findLeastNonce(body: HeaderBodyValue): Uint8Array {
  const hashed = new Uint8Array(64);
  hashed.set(HeaderBody.hashTreeRoot(body));
  const view = new DataView(hashed.buffer);

  for (let i = 0; ; i++) {
    view.setUint32(60, i);
    const id = digest64(hashed);
    if (id[0] === 0 && isBelowTarget(id, FLOOR_TARGET)) return hashed.slice(32);
  }
}
