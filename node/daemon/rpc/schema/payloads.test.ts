import { expect, it } from 'vitest';
import * as z from 'zod';
import { LocalTerms } from '../../../chain/protocol/local-terms.ts';
import { PAYLOAD_TYPES, SharingTerms, TRANSACTION_KINDS } from '../../../chain/protocol/types.ts';
import { jsonOf } from '../codec.ts';
import { buildPayloadSchema } from './payloads.ts';

const accepts = (kind, payload) => buildPayloadSchema(kind).safeParse(jsonOf(payload)).success;

it.each(TRANSACTION_KINDS)('describes the fields of %s, and requires each', (kind) => {
  const payload = PAYLOAD_TYPES[kind].defaultValue();

  expect(accepts(kind, payload)).toBe(true);
  for (const field of Object.keys(payload))
    expect(accepts(kind, { ...payload, [field]: undefined })).toBe(false);
});

it("has a tariff's later fields as optional ones", () => {
  const payload = PAYLOAD_TYPES.policy.defaultValue();
  const { tariff } = payload.policy;
  tariff.sharing = SharingTerms.defaultValue();
  expect(accepts('policy', payload)).toBe(true);

  tariff.local = { ...LocalTerms.defaultValue(), pricing: { currencyScale: 25, suspendsFeedIn: true } };
  expect(accepts('policy', payload)).toBe(true);

  tariff.local.pricing.currencyScale = 65_536;
  expect(accepts('policy', payload)).toBe(false);
});

it('gives a signed price its range, and explains the numbers that stand for names', () => {
  const readFields = (kind) => z.toJSONSchema(buildPayloadSchema(kind)).properties;

  expect(readFields('reveal').order.properties).toMatchObject({
    side: { description: '0 buy, 1 sell' },
    limitMicroEurPerKwh: { minimum: -(2 ** 31), maximum: 2 ** 31 - 1 },
  });
  expect(readFields('post').entries.items.properties.kind.description).toMatch(
    /^0 payment, 1 payout, 2 deposit/,
  );
});
