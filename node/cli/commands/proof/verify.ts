import { createHash } from 'node:crypto';
import { accountName, computeBalanceNanoEur, NOBODY } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import { kindOf } from '../../../chain/protocol/codec.ts';
import { formatTerm, formatTradeKind } from '../../../chain/protocol/display-terms.ts';
import type { SettledIncentives } from '../../../chain/protocol/incentives.ts';
import type { ProvenFact, ProvenFile } from '../../../chain/protocol/proof-check.ts';
import { type Sharing, SUBSTITUTED, TRADE_KINDS } from '../../../chain/protocol/receipts.ts';
import type { CheckedCertificate } from '../../../outputs/proofs/certificate-file.ts';
import { finalityLines } from '../../../outputs/proofs/finality-notes.ts';
import { kwhText, priceText, timeText, withCurrency } from '../../../outputs/reports/format.ts';
import { countText } from '../../../platform/util/text.ts';

/** A Merkle branch as returned by `chain_getProof`, in hex. */
export interface Branch {
  leaf: string;
  /** Generalised index of the leaf: its bits below the first say left (0) or right (1), from the root down. */
  gindex: string;
  branch: readonly string[];
}

/** Computes a branch's root in hex, hashing left and right with SHA-256. Null if branch and index differ in length. */
export function proofRoot({ leaf, gindex, branch }: Branch): string | null {
  let index = BigInt(gindex);
  let node = Buffer.from(leaf, 'hex');
  for (const sibling of branch) {
    if (index <= 1n) return null;
    const other = Buffer.from(sibling, 'hex');
    const pair = index % 2n === 0n ? [node, other] : [other, node];
    node = createHash('sha256').update(Buffer.concat(pair)).digest();
    index /= 2n;
  }
  return index === 1n ? node.toString('hex') : null;
}

const nameOf = (account: number): string =>
  account === NOBODY ? 'everybody' : formatTerm(accountName(account));

/** The netting and the payments of a settlement line that are not zero. */
function sharingText(sharing: Sharing, incentives: SettledIncentives | undefined, currency: string): string {
  const price = `${priceText(sharing.poolMicroEurPerKwh)} ${currency}/kWh`;
  const netted = Object.entries({ bought: sharing.nettedBoughtWh, sold: sharing.nettedSoldWh })
    .filter(([, wh]) => wh > 0)
    .map(([verb, wh]) => `, ${verb} ${kwhText(wh)} kWh by netting at ${price}`);
  const payments = Object.entries({
    charges: sharing.chargesNanoEur,
    bonus: sharing.bonusNanoEur,
    incentive: sharing.incentiveNanoEur,
    levy: incentives?.levyNanoEur ?? 0n,
    reward: incentives?.rewardNanoEur ?? 0n,
    'relief received': sharing.reliefNanoEur,
    'relief paid': sharing.reliefPaidNanoEur,
    refund: sharing.refundNanoEur,
  })
    .filter(([, amount]) => amount > 0n)
    .map(([name, amount]) => `, ${name} ${withCurrency(amount, currency)}`);
  return [...netted, ...payments].join('');
}

/** Formats a proven fact as one line. */
export function factText(fact: ProvenFact, currency: string): string {
  switch (fact.subject) {
    case 'trade': {
      const { step, kind, seller, buyer, energyWh, priceMicroEurPerKwh } = fact.value;
      const price = `${priceText(priceMicroEurPerKwh)} ${currency}/kWh`;
      return `trade ${fact.root.toHex()}: ${nameOf(seller)} sold ${nameOf(buyer)} ${kwhText(energyWh)} kWh at ${price} in step ${step} (${formatTradeKind(TRADE_KINDS[kind] ?? String(kind))})`;
    }
    case 'transaction':
      return `transaction ${fact.root.toHex()}: ${formatTerm(kindOf(fact.value.body))} of ${nameOf(fact.value.body.account)} for step ${fact.value.body.step}`;
    case 'settlement': {
      const { step, member, importWh, exportWh, flags, sharing, incentives } = fact.value;
      const how = (flags & SUBSTITUTED) === 0 ? 'metered' : 'substituted';
      return `settlement of step ${step}: ${nameOf(member)} imported ${kwhText(importWh)} kWh and exported ${kwhText(exportWh)} kWh (${how})${sharing ? sharingText(sharing, incentives, currency) : ''}`;
    }
    case 'action': {
      const { kind, member, fromStep, untilStep, posting } = fact.value;
      if (posting !== undefined) {
        return `${ACTION_KINDS[kind]} of ${withCurrency(posting.amountNanoEur, currency)}: ${nameOf(member)}, booked in step ${posting.bookedStep}`;
      }
      const until = untilStep === 0 ? '' : ` until ${untilStep}`;
      return `action ${ACTION_KINDS[kind] ?? kind}: ${nameOf(member)}, from step ${fromStep}${until}`;
    }
    case 'prediction': {
      const { issuedStep, member, firstTargetStep, pricesMicroEurPerKwh } = fact.value;
      return `prediction after step ${issuedStep} for ${nameOf(member)}: ${priceText(pricesMicroEurPerKwh[0] ?? 0)} ${currency}/kWh in step ${firstTargetStep}, and ${pricesMicroEurPerKwh.length - 1} more`;
    }
    case 'prediction-inputs': {
      const { issuedStep, settled, boughtWh } = fact.value;
      return `inputs of the prediction after step ${issuedStep}: members paid ${priceText(settled.priceMicroEurPerKwh)} ${currency}/kWh for ${kwhText(boughtWh)} kWh`;
    }
    case 'balance':
    case 'system-balance': {
      const { creditNanoEur, debitNanoEur } = fact.value;
      return `balance of ${nameOf(fact.index)} after block ${fact.height}: ${withCurrency(computeBalanceNanoEur(fact.value), currency)} (credit ${creditNanoEur}, debit ${debitNanoEur} nano${currency})`;
    }
    case 'policy': {
      const { objective, networkFeeBps, aggregatorFeeBps, tariff } = fact.value;
      return `policy after block ${fact.height}: objective ${objective}, network fee ${networkFeeBps} bps, margin ${aggregatorFeeBps} bps, ${countText(tariff.bands.length, 'band')}`;
    }
    case 'trades':
      return `complete list of ${countText(fact.value.length, 'trade')} in block ${fact.height}`;
    case 'clearing': {
      const { step, orders, contracts, tradedWh } = fact.value;
      return `clearing of step ${step}: ${countText(orders, 'order')}, ${countText(contracts, 'negotiated trade')}, ${kwhText(tradedWh)} kWh traded in all`;
    }
    case 'members':
      return `complete list of ${countText(fact.value.length, 'member')} after block ${fact.height}`;
    case 'step-book':
      return `book of step ${fact.value.step} after block ${fact.height}: ${countText(fact.value.orders.length, 'order')}`;
    case 'market':
      return `market after block ${fact.height}: step ${fact.value.nextToClear} is cleared next`;
  }
}

function describeSupport({ vouchedBy, unprovenQuorum }: ProvenFact): string {
  if (unprovenQuorum) return `claimed by ${unprovenQuorum.quorum} of ${unprovenQuorum.miners} miners`;
  return vouchedBy === undefined ? 'proven' : `claimed by ${accountName(vouchedBy)}`;
}

/** Formats the facts that a verified file proves, up to `limit`. */
export function provenLines(proven: ProvenFile, currency: string, limit = 20): string[] {
  const { headers, facts, genesisRoot, tip } = proven;
  const shown = facts
    .slice(0, limit)
    .map((fact) => `${describeSupport(fact)}: ${factText(fact, currency)}, block ${fact.height}`);
  const notFinal = facts.filter(({ final }) => !final).length;
  const [first] = headers;
  const vouching = new Set(proven.unprovenQuorum ? [] : headers.flatMap(({ vouchedBy }) => vouchedBy ?? []));
  return [
    ...shown,
    ...(facts.length > limit ? [`and ${facts.length - limit} more`] : []),
    ...(headers.length === 1 && first !== undefined
      ? [
          `header ${first.height} ${first.id.toHex()}: work and signature of ${accountName(first.author)}, ${timeText(first.timestampMs)}`,
        ]
      : [`${headers.length} headers: work and signatures of their authors`]),
    ...[...vouching].map(
      (miner) =>
        `note: only ${accountName(miner)} vouches for a signing key that is not in the genesis; compare the block hash with a node`,
    ),
    ...(tip === null ? [] : [`unbroken chain up to ${tip.toHex()}`]),
    `genesis root ${genesisRoot.toHex()}`,
    ...(notFinal > 0 && notFinal < facts.length
      ? [`${facts.length - notFinal} of ${facts.length} facts are final; the other ${notFinal}:`]
      : []),
    ...finalityLines(proven),
  ];
}

/** Formats a verified clearing certificate. */
export function certificateLines({ proven, certificate }: CheckedCertificate, currency: string): string[] {
  const { step, orders, tradedWh, zones } = certificate;
  const prices = zones.flatMap(({ priceMicroEurPerKwh }, zone) =>
    priceMicroEurPerKwh === null ? [] : [`${priceText(priceMicroEurPerKwh)} ${currency}/kWh in zone ${zone}`],
  );
  const outcome = prices.length === 0 ? 'nothing traded' : `${kwhText(tradedWh)} kWh at ${prices.join(', ')}`;
  return [
    `auction of step ${step}: ${outcome}; verified against ${countText(orders.length, 'order')}`,
    ...provenLines(proven, currency),
  ];
}
