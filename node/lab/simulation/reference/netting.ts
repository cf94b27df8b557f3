/** Energy settlement of version 6 in the reference model: docs/protocol.md, section 11.3. */
import type { Agreement, ClearedStep } from '../../../chain/protocol/state.ts';
import type { SharingTerms } from '../../../chain/protocol/types.ts';
import { greatest, least, sumOf } from './numbers.ts';
import type { Audited } from './objectives.ts';

const DYNAMIC_KEY = 0;
export const STATIC_KEY = 1;

export interface Netted {
  readonly nettedBoughtWh: bigint;
  readonly nettedSoldWh: bigint;
  readonly sharedWh: bigint;
  readonly deliveredWh: bigint;
  readonly avoidableWh: bigint;
  readonly chargedWh: bigint;
}

export const isExact = (line: Audited): boolean => line.metering === 'exact';
export const inWh = (line: Audited): bigint =>
  isExact(line) ? greatest(0n, line.importWh - line.exportWh) : 0n;
export const outWh = (line: Audited): bigint =>
  isExact(line) ? greatest(0n, line.exportWh - line.importWh) : 0n;

/** Largest remainder method; ties go to the lower index. */
function apportion(total: bigint, weights: readonly bigint[]): bigint[] {
  if (total === 0n) return weights.map(() => 0n);
  const sum = sumOf(weights);
  const parts = weights.map((weight) => (total * weight) / sum);
  const remainders = weights.map((weight) => (total * weight) % sum);
  while (sumOf(parts) < total) {
    const next = remainders.indexOf(greatest(...remainders));
    parts[next]! += 1n;
    remainders[next] = -1n;
  }
  return parts;
}

function serve(claims: readonly bigint[], available: bigint): bigint[] {
  return apportion(least(available, sumOf(claims)), claims);
}

function receivedWh(
  lines: readonly Audited[],
  terms: SharingTerms,
  demands: readonly bigint[],
  supply: bigint,
): bigint[] {
  if (terms.key === DYNAMIC_KEY) return serve(demands, supply);

  const shares = lines.map(({ member }) => BigInt(terms.sharesBps[member] ?? 0));
  const caps = lines.map((line, i) => least(demands[i]!, inWh(line)));
  if (terms.key === STATIC_KEY) return caps.map((cap, i) => least(cap, (supply * shares[i]!) / 10_000n));

  let kept = lines.map(() => 0n);
  for (;;) {
    const left = supply - sumOf(kept);
    const weights = shares.map((share, i) => (kept[i]! < caps[i]! ? share : 0n));
    if (left === 0n || sumOf(weights) === 0n) {
      const unmet = demands.map((demand, i) => demand - kept[i]!);
      return serve(unmet, left).map((part, i) => kept[i]! + part);
    }
    kept = apportion(left, weights).map((part, i) => least(caps[i]!, kept[i]! + part));
  }
}

function allocate(
  lines: readonly Audited[],
  terms: SharingTerms | null,
  demandOf: (line: Audited) => bigint,
  supplyOf: (line: Audited) => bigint,
) {
  if (terms === null) return { received: lines.map(() => 0n), given: lines.map(() => 0n) };
  const demands = lines.map((line) => (isExact(line) ? demandOf(line) : 0n));
  const supplies = lines.map((line) => (isExact(line) ? supplyOf(line) : 0n));
  const received = receivedWh(lines, terms, demands, sumOf(supplies));
  return { received, given: apportion(sumOf(received), supplies) };
}

/** The parties of an agreement, and how much of it each one's meter backs. */
export function deliveryOf<Line extends Audited>(lines: readonly Line[], agreement: Agreement) {
  const seller = lines.find(({ member }) => member === agreement.seller)!;
  const buyer = lines.find(({ member }) => member === agreement.buyer)!;
  const energyWh = BigInt(agreement.energyWh);
  const exportedWh = (energyWh * least(outWh(seller), seller.soldWh)) / seller.soldWh;
  const importedWh = (energyWh * least(inWh(buyer), buyer.boughtWh)) / buyer.boughtWh;
  return { seller, buyer, energyWh, exportedWh, importedWh };
}

/** `lines` ascend by member; their grid energies are `need` and `spare`, before netting. No terms: an inverted step. */
export function netStep(
  lines: readonly Audited[],
  cleared: ClearedStep,
  terms: SharingTerms | null,
): Netted[] {
  const netted = allocate(
    lines,
    terms,
    (line) => line.gridBoughtWh,
    (line) => line.gridSoldWh,
  );
  const shared = allocate(lines, terms, inWh, outWh);

  const deliveries = cleared.agreements.map((agreement) => deliveryOf(lines, agreement));
  const unusedWh = cleared.offers.map(({ seller, energyWh }) => {
    const line = lines.find(({ member }) => member === seller)!;
    return isExact(line) && line.gridBoughtWh === 0n ? greatest(0n, BigInt(energyWh) - line.gridSoldWh) : 0n;
  });

  const purchasesWh = lines.map((line, i) =>
    line.metering === 'catch-up' ? 0n : line.gridBoughtWh - netted.received[i]!,
  );
  const avoidable = serve(purchasesWh, sumOf(unusedWh));

  const claimsWh = lines.map((line, i) => greatest(0n, inWh(line) - purchasesWh[i]!));
  const charged = serve(claimsWh, sumOf(lines.map(outWh)));

  return lines.map((line, i) => {
    const own = deliveries.filter(({ seller, buyer }) => seller === line || buyer === line);
    return {
      nettedBoughtWh: netted.received[i]!,
      nettedSoldWh: netted.given[i]!,
      sharedWh: shared.received[i]! + shared.given[i]!,
      deliveredWh: sumOf(own.map(({ exportedWh, importedWh }) => least(exportedWh, importedWh))),
      avoidableWh: avoidable[i]!,
      chargedWh: charged[i]!,
    };
  });
}
