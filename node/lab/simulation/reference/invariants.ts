/** Invariants that hold after every block, checked from the state and the receipts alone. */

import {
  AGGREGATOR,
  accountName,
  FUND,
  NETWORK_OPERATOR,
  TREASURY,
} from '../../../chain/protocol/accounts.ts';
import type { Receipts, SettlementLine, Trade } from '../../../chain/protocol/receipts.ts';
import { type Genesis, MAX_STEP_ENTRIES } from '../../../chain/protocol/types.ts';
import { TRADE } from './codes.ts';
import { balanceNanoEur } from './money.ts';
import { quotientDown, sumOf } from './numbers.ts';
import { partiesOf } from './posting-rules.ts';
import {
  ACTIONS,
  bookOf,
  contractReserves,
  isHidden,
  type ReferenceResult,
  type ReferenceState,
  worstCaseNanoEur,
} from './state.ts';

const SYSTEM_ACCOUNTS = [AGGREGATOR, NETWORK_OPERATOR, FUND, TREASURY];

function accountsOf(state: ReferenceState): number[] {
  return [...state.members.keys(), ...SYSTEM_ACCOUNTS];
}

/** Energy received in netting minus energy given. */
function nettedWh({ sharing }: SettlementLine): bigint {
  return sharing === undefined ? 0n : BigInt(sharing.nettedBoughtWh - sharing.nettedSoldWh);
}

/** Owners of the sealed orders that were unrevealed at a block's clearings, once per order. */
function unrevealed({ parent, receipts }: ReferenceResult): number[] {
  return receipts.clearings.flatMap(({ step }) =>
    bookOf(parent, step)
      .sealed.filter(isHidden)
      .map(({ account }) => account),
  );
}

/** Balance changes by account from a block's trades, sharing and forfeited deposits, excluding the author's share. */
function changesByReceipts(result: ReferenceResult, depositNanoEur: bigint): ReadonlyMap<number, bigint> {
  const changes = new Map<number, bigint>();
  const add = (who: number, amount: bigint) => void changes.set(who, (changes.get(who) ?? 0n) + amount);

  for (const trade of result.receipts.trades) {
    const value = BigInt(trade.energyWh) * BigInt(trade.priceMicroEurPerKwh);
    add(trade.seller, value + trade.sellerBonusNanoEur);
    add(trade.buyer, trade.buyerBonusNanoEur - value - trade.feeNanoEur - trade.penaltyNanoEur);
    add(NETWORK_OPERATOR, trade.feeNanoEur);
    add(FUND, trade.penaltyNanoEur - trade.sellerBonusNanoEur - trade.buyerBonusNanoEur);
  }

  for (const line of result.receipts.settlements) {
    const { member, sharing, incentives } = line;
    if (sharing === undefined) continue;

    // Pool and relief payments cancel between members, so they have no counterpart here.
    const pooled = nettedWh(line) * BigInt(sharing.poolMicroEurPerKwh);
    const announced = (incentives?.rewardNanoEur ?? 0n) - (incentives?.levyNanoEur ?? 0n);
    const fromFund = sharing.bonusNanoEur + sharing.incentiveNanoEur + sharing.refundNanoEur + announced;
    add(
      member,
      fromFund + sharing.reliefNanoEur - sharing.reliefPaidNanoEur - pooled - sharing.chargesNanoEur,
    );
    add(NETWORK_OPERATOR, sharing.chargesNanoEur);
    add(FUND, -fromFund);
  }

  for (const { kind, member, posting } of result.receipts.actions) {
    if (posting === undefined) continue;
    const [payer, payee] = partiesOf(kind - ACTIONS.indexOf('payment'), member);
    add(payer, -posting.amountNanoEur);
    add(payee, posting.amountNanoEur);
  }

  for (const owner of unrevealed(result)) {
    add(FUND, depositNanoEur);
    add(owner, -depositNanoEur);
  }

  return changes;
}

/** The author's share of the fees; null where it changed within the block. */
function authorsShare({ state, parent, receipts }: ReferenceResult): bigint | null {
  if (state.policy !== parent.policy) return null;
  const shareBps = BigInt(parent.policy.minerFeeShareBps);
  return sumOf(receipts.trades.map(({ feeNanoEur }) => quotientDown(feeNanoEur * shareBps, 10_000n)));
}

function brokenBalances({ params }: Genesis, result: ReferenceResult): string[] {
  const { state, parent, author } = result;
  const share = authorsShare(result);
  const changes = changesByReceipts(result, params.depositNanoEur);

  const changeOf = (account: number) => {
    const before = account < parent.members.length || account >= AGGREGATOR;
    const change = balanceNanoEur(state, account) - (before ? balanceNanoEur(parent, account) : 0n);
    return change - (changes.get(account) ?? 0n);
  };

  // If the share is unknown, check its payer and payee together.
  const parts = accountsOf(state).map((account) => {
    const shared = account === author ? 1n : account === NETWORK_OPERATOR ? -1n : 0n;
    return { account, shared, unexplained: changeOf(account) - shared * (share ?? 0n) };
  });

  const broken = parts.filter(
    ({ shared, unexplained }) => unexplained !== 0n && (share !== null || shared === 0n),
  );
  const ends = sumOf(parts.filter(({ shared }) => shared !== 0n).map(({ unexplained }) => unexplained));
  return [
    ...broken.map(
      ({ account, unexplained }) =>
        `${accountName(account)} has ${unexplained} nanoEUR that no receipt explains`,
    ),
    ...(share === null && ends !== 0n ? [`${ends} nanoEUR of fees that no receipt explains`] : []),
  ];
}

/** Worst-case cost of open orders, contracts and deposits, by member. */
function openReserves(genesis: Genesis, state: ReferenceState): ReadonlyMap<number, bigint> {
  const reserves = new Map<number, bigint>();
  const add = (who: number, amount: bigint) => void reserves.set(who, (reserves.get(who) ?? 0n) + amount);

  for (const { step, orders, contracts, sealed } of state.books) {
    if (step < state.nextToClear) continue;
    for (const order of orders) add(order.account, worstCaseNanoEur(order));
    for (const contract of contracts) {
      const { seller, buyer } = contractReserves(contract);
      add(contract.seller, seller);
      add(contract.buyer, buyer);
    }
    for (const entry of sealed) if (isHidden(entry)) add(entry.account, genesis.params.depositNanoEur);
  }

  return reserves;
}

function brokenMoney(genesis: Genesis, result: ReferenceResult): string[] {
  const { state } = result;
  const broken = brokenBalances(genesis, result);

  const total = sumOf(accountsOf(state).map((account) => balanceNanoEur(state, account)));
  if (total !== 0n) broken.push(`all balances sum to ${total} nanoEUR, not 0`);
  const fund = balanceNanoEur(state, FUND);
  if (fund < 0n) broken.push(`the fund has ${fund} nanoEUR`);

  const reserves = openReserves(genesis, state);
  for (const member of state.members.keys()) {
    const worst = reserves.get(member) ?? 0n;
    const found = state.reservedNanoEur[member]!;
    if (found !== worst)
      broken.push(`${accountName(member)} has ${found} nanoEUR reserved for what may cost ${worst}`);
  }

  return broken;
}

/** A member's energy bought minus energy sold in the given trades. */
export function takenWh(trades: readonly Trade[], member: number): bigint {
  return sumOf(
    trades.map((trade) => {
      const energyWh = BigInt(trade.energyWh);
      return (trade.buyer === member ? energyWh : 0n) - (trade.seller === member ? energyWh : 0n);
    }),
  );
}

function brokenTrades({ trades }: Receipts): string[] {
  return trades.flatMap((trade) => {
    const name = `trade ${trade.step}/${trade.sequence}`;
    const broken: string[] = [];
    if (trade.energyWh <= 0) broken.push(`${name} moves ${trade.energyWh} Wh`);
    if (trade.seller === trade.buyer) broken.push(`${name} is with oneself`);

    const sellsGrid = trade.seller === AGGREGATOR;
    const buysGrid = trade.buyer === AGGREGATOR;
    if (sellsGrid !== (trade.kind === TRADE.gridBuy) || buysGrid !== (trade.kind === TRADE.gridSell)) {
      broken.push(`${name} of kind ${trade.kind} is between ${trade.seller} and ${trade.buyer}`);
    }

    return broken;
  });
}

function brokenLine(receipts: Receipts, line: SettlementLine): string[] {
  const grid = receipts.trades.filter((trade) => trade.step === line.step && trade.kind >= TRADE.gridBuy);
  const metered = BigInt(line.importWh) - BigInt(line.exportWh) - BigInt(line.correctedWh);
  const agreed = BigInt(line.boughtWh) - BigInt(line.soldWh) + nettedWh(line);
  const traded = takenWh(grid, line.member);
  if (metered - agreed === traded) return [];
  return [
    `step ${line.step}, ${accountName(line.member)}: ${metered} Wh metered, ${agreed} agreed, ${traded} with the grid`,
  ];
}

/** Checks each member's change in registers and substituted energy against the block's lines. */
function brokenRegisters({ state, parent, receipts }: ReferenceResult): string[] {
  return [...parent.members.keys()].flatMap((member) => {
    const before = parent.accounts[member]!;
    const after = state.accounts[member]!;
    let netWh = before.importRegisterWh - before.exportRegisterWh;
    let substitutedWh = before.substitutedWh;

    for (const line of receipts.settlements.filter((entry) => entry.member === member)) {
      if (line.flags === 1) {
        substitutedWh += BigInt(line.importWh);
        continue;
      }
      netWh += BigInt(line.importWh) - BigInt(line.exportWh);
      // A reading without a correction found no difference, or came after the true-up period and clears it.
      substitutedWh = line.correctedWh === 0 ? 0n : substitutedWh - BigInt(line.correctedWh);
    }

    const moved = after.importRegisterWh - after.exportRegisterWh;
    const broken: string[] = [];
    if (moved !== netWh)
      broken.push(`${accountName(member)}: its registers hold ${moved} Wh net, its lines ${netWh}`);
    if (after.substitutedWh !== substitutedWh) {
      broken.push(
        `${accountName(member)}: ${after.substitutedWh} Wh substituted, its lines make it ${substitutedWh}`,
      );
    }
    return broken;
  });
}

function brokenEnergy(result: ReferenceResult): string[] {
  const { receipts } = result;
  const broken = [
    ...brokenTrades(receipts),
    ...receipts.settlements.flatMap((line) => brokenLine(receipts, line)),
    ...brokenRegisters(result),
  ];

  for (const clearing of receipts.clearings) {
    const fills = receipts.trades.filter(
      (trade) => trade.step === clearing.step && trade.kind < TRADE.gridBuy,
    );
    const filledWh = sumOf(fills.map((trade) => BigInt(trade.energyWh)));
    if (filledWh !== BigInt(clearing.tradedWh)) {
      broken.push(`step ${clearing.step}: ${filledWh} Wh filled, ${clearing.tradedWh} Wh said to be traded`);
    }
  }

  for (const step of new Set(receipts.settlements.map((line) => line.step))) {
    const lines = receipts.settlements.filter((line) => line.step === step);
    const boughtWh = sumOf(lines.map((line) => BigInt(line.boughtWh)));
    const soldWh = sumOf(lines.map((line) => BigInt(line.soldWh)));
    if (boughtWh !== soldWh) broken.push(`step ${step}: ${boughtWh} Wh bought, ${soldWh} Wh sold`);
    const poolWh = sumOf(lines.map(nettedWh));
    if (poolWh !== 0n) broken.push(`step ${step}: netted energy sums to ${poolWh} Wh, not 0`);
  }

  return broken;
}

/** Lists that exceed their type's limit have no agreed root, yet the library hashes them without an error. */
export function brokenBounds(receipts: Receipts): string[] {
  const bounds = {
    trades: MAX_STEP_ENTRIES,
    clearings: 8,
    settlements: MAX_STEP_ENTRIES,
    predictions: MAX_STEP_ENTRIES,
    feederChecks: 8,
    actions: 16_384,
    emptyRanges: 8,
    predictionInputs: 8,
  };
  return (Object.keys(bounds) as (keyof typeof bounds)[]).flatMap((name) => {
    const { length } = receipts[name];
    return length > bounds[name] ? [`${length} ${name} in a list of at most ${bounds[name]}`] : [];
  });
}

/**
 * Describes the money and energy identities and list bounds that a block's result violates; empty for a valid one.
 * Balances are checked against the parent and the receipts, so along a chain the check holds from the genesis on.
 */
export function referenceInvariants(genesis: Genesis, result: ReferenceResult): string[] {
  return [...brokenMoney(genesis, result), ...brokenEnergy(result), ...brokenBounds(result.receipts)];
}
