import { expect, it } from 'vitest';
import { decree, EUR, register, testSigner } from '../testing/helpers.ts';
import { community, entry } from './testing/membership-market.ts';

it('sixty months of payments, corrections and turnover among 30 members reach no bound', () => {
  const chain = community(6, 30);
  for (let month = 0; month < 60; month++) {
    chain.at((month + 1) * 2922);
    const member = { ...chain.state().member(month), key: testSigner(`joiner ${month}`).publicKey };
    chain.send(register(chain.place().step, member));
    const admission = { registration: chain.state().registrations()[0]!.id, creditLimitNanoEur: EUR };
    const entries = Array.from({ length: 60 }, (_, i) =>
      entry(i < 30 ? 'payment' : 'correction-debit', month + (i % 30), 80, 1 + 60 * month + i, 1),
    );
    expect(chain.send(decree('admitWithLimit', chain.place(), admission))).toBeNull();
    expect(chain.post(...entries)).toBeNull();
    expect(chain.declare(month, { leaveStep: 0 })).toBeNull();
  }
  expect(chain.state().member(89).creditLimitNanoEur).toBe(EUR);
  expect(chain.post(entry('payment', 0, 80, 1))).toBe('POSTING_DUPLICATE');
});
