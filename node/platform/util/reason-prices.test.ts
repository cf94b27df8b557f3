import { expect, it } from 'vitest';
import { formatReason } from './reason-prices.ts';

const CENTS = { format: (price) => (price / 10_000).toFixed(2), unit: 'ct/kWh' };

it.each([
  ['wants to buy; expects 121900, limit 183288', 'wants to buy; expects 12.19, limit 18.33 ct/kWh'],
  [
    'deficit of 12000 Wh; limit drawn at random between -10000 and 0; 30000 Wh withheld, as the owner has ordered 30000 Wh',
    'deficit of 12000 Wh; limit drawn at random between -1.00 and 0.00 ct/kWh; 30000 Wh withheld, as the owner has ordered 30000 Wh',
  ],
  [
    'limit drawn at random between 10000 and 20000, then tightened from 15000 against forecast errors',
    'limit drawn at random between 1.00 and 2.00, then tightened from 1.50 ct/kWh against forecast errors',
  ],
  [
    '40000 Wh available, fee 2400, expected gain 4100 microEUR/kWh, reliability 87.5 %; best price against acceptance around 90000',
    '40000 Wh available, fee 0.24, expected gain 0.41 ct/kWh, reliability 87.5 %; best price against acceptance around 9.00 ct/kWh',
  ],
  [
    'round limit reached; 91558 meets the target 91314, but only 10000 Wh are left',
    'round limit reached; 9.16 meets the target 9.13 ct/kWh, but only 10000 Wh are left',
  ],
  ['a loss of 5000 microEUR/kWh against the limit', 'a loss of 0.50 ct/kWh against the limit'],
  ['mine: price 300000 is beyond the limit 200000', 'mine: price 30.00 is beyond the limit 20.00 ct/kWh'],
])('converts the prices of "%s"', (reason, shown) => {
  expect(formatReason(reason, CENTS)).toBe(shown);
});

it.each([
  '',
  '120000 of 150000 Wh go on to the auction',
  'limit of 4096 intents reached',
  'my plug-in expects 121850, limit 183288',
  'expects 3, limit 5 offers',
  'would settle for 0.15 now',
  'mine: price 0.15 is beyond the limit 200000',
  'proposes 101500, would settle for 1021…',
])('leaves "%s" alone', (reason) => {
  expect(formatReason(reason, CENTS)).toBe(reason);
});
