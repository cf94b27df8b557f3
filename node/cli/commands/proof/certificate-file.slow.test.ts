import { beforeAll, describe, expect, it } from 'vitest';
import { createProofRules } from '../../../chain/consensus/finality-proof.ts';
import { checkStepCertificate } from '../../../chain/market/certified-step.ts';
import { createFixture, type Fixture } from '../../../daemon/api/testing/access.ts';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { certificateText, evidenceOf, requireCertificate } from '../../../outputs/proofs/certificate-file.ts';
import { loadVerifier } from '../../../platform/crypto/ed25519.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { certificateLines } from './verify.ts';

/** The simulation's blocks are found by its clock, not by hashing. */
const rules = { ...createProofRules(loadVerifier().verifier), hasWork: () => true };

let fixture: Fixture;
let answer: Result<'market_getCertificate'>;
let text: string;
beforeAll(async () => {
  fixture = await createFixture(11);
  do {
    await fixture.run(4000);
    const { cleared } = await fixture.call('market_getStep', { step: 0 });
    if (cleared) answer = await fixture.call('market_getCertificate');
  } while (!(answer?.tradedWh > 0));
  text = certificateText(answer);
});

const check = (changed: string) => requireCertificate(changed, null, rules);

/** The location of the reported failure. */
function faultOf(changed: string): unknown {
  try {
    check(changed);
  } catch (error) {
    if (error instanceof WattmeshError && error.code === 'PROOF_INVALID') return error.details.where;
    throw error;
  }
  return null;
}

describe("a step's certificate", () => {
  it('verifies from headers alone, and reports the outcome and the number of orders', () => {
    const checked = check(text)!;
    expect(checked.certificate.tradedWh).toBe(answer.tradedWh);
    expect(certificateLines(checked, 'EUR')[0]).toMatch(
      /^auction of step \d+: .* kWh at .* verified against \d+ orders$/,
    );
  });

  it('fails when any figure of it changes, or an order is left out, added or moved', () => {
    const file = JSON.parse(text);
    const render = (certificate: unknown) => `${JSON.stringify({ ...file, certificate }, null, 2)}\n`;
    let changes = 0;
    const visit = (value: Record<string, unknown>): void => {
      for (const [key, part] of Object.entries(value)) {
        if (typeof part === 'object' && part !== null) visit(part as Record<string, unknown>);
        else {
          value[key] = typeof part === 'number' ? part + 1 : 0;
          expect(faultOf(render(file.certificate)), `${key} ${part}`).not.toBeNull();
          value[key] = part;
          changes++;
        }
      }
    };
    visit(file.certificate);
    expect(changes).toBeGreaterThan(10);
    const { orders } = file.certificate;
    expect(faultOf(render({ ...file.certificate, orders: orders.slice(1) }))).toBe('certificate.orders');
    expect(faultOf(render({ ...file.certificate, orders: [orders[0], ...orders] }))).toBe(
      'certificate.orders[1]',
    );
    expect(faultOf(render({ ...file.certificate, orders: [...orders].reverse() }))).toBe(
      'certificate.orders[1]',
    );
    expect(faultOf(render({ ...file.certificate, remark: 1 }))).toBe('file');
    expect(faultOf(render(null))).toBe('certificate');
    expect(faultOf(text.replace('"format"', ' "format"'))).toBe('file');
  });

  it('fails when trades, prices or rights differ from the book', () => {
    const { proven, certificate } = check(text)!;
    const evidence = evidenceOf(proven);
    const { trades, clearing, market, book, members } = evidence;
    const at = trades.findIndex(({ kind, step }) => kind === 1 && step === certificate.step);
    const trade = trades[at]!;
    const holds = (changed: Partial<typeof evidence>) =>
      checkStepCertificate({ ...evidence, ...changed }, certificate);
    const withTrade = (changed: Partial<typeof trade>) =>
      holds({ trades: trades.with(at, { ...trade, ...changed }) });
    expect(holds({})).toBeNull();
    expect(withTrade({ energyWh: trade.energyWh + 1 })).not.toBeNull();
    expect(withTrade({ priceMicroEurPerKwh: trade.priceMicroEurPerKwh + 1 })?.where).toBe(`trades[${at}]`);
    expect(withTrade({ feeNanoEur: trade.feeNanoEur + 1n })?.where).toBe(`trades[${at}]`);
    expect(holds({ trades: trades.toSpliced(at, 1) })?.where).toBe('trades');
    expect(holds({ clearing: { ...clearing, zonePrices: [] } })?.where).toMatch(/^zones/);
    expect(holds({ clearing: { ...clearing, rule: 2 } })?.where).toBe('clearing.rule');
    expect(holds({ market: { nextToClear: market.nextToClear + 1 } })?.where).toBe('step');
    expect(holds({ book: { ...book, step: book.step + 1 } })?.where).toBe('step');
    const expelled = members.with(trade.seller, { ...members[trade.seller]!, status: 1 });
    expect(holds({ members: expelled })?.message).toMatch(/not an eligible order/);
  });

  it('is available for the newest cleared step, and refused for one cleared long ago', async () => {
    const { step } = answer;
    await fixture.run(120_000);
    const old = await fixture.fail('market_getCertificate', { step });
    expect(old.data.reason).toBe('CERTIFICATE_NOT_FOUND');
    const newest = await fixture.call('market_getCertificate');
    expect(newest.step).toBeGreaterThan(step);
  });
});
