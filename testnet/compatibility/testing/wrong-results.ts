/** The recorded results that were wrong. Today's commands must give another one, or refuse the file. */
export const WRONG_RESULTS: readonly { releases: string[]; fault: string; cases: string[] }[] = [
  {
    releases: ['0.3.0', '0.4.0', '0.5.0'],
    fault: 'empty cells are gaps, although the register beside them stands still',
    cases: ['inspect public/stromnetz-graz.csv'],
  },
  {
    releases: ['0.4.0'],
    fault: "a row is left out for a receipt's status, or for a hold that the balances include",
    cases: ['pay spring-lane/bank-holds.csv', 'pay spring-lane/bank-receipt-status.csv'],
  },
  {
    releases: ['0.3.0', '0.4.0'],
    fault: 'shared energy is billed at night, when nobody exports',
    cases: ['preview spring-lane/flat-rest-all-zero.csv'],
  },
  {
    releases: ['0.3.0'],
    fault: 'a column of money is read as exported energy',
    cases: [
      'inspect meter/48e6f7c8d4',
      'inspect meter/4e0da8b147',
      'inspect meter/73b79f34be',
      'inspect meter/8471cb54d7',
    ],
  },
  {
    releases: ['0.4.0'],
    fault: '"Importe" beside "Exporte" is left out, although its unit is kWh',
    cases: ['inspect meter/e0fa9a3e35'],
  },
  {
    releases: ['0.3.0', '0.4.0'],
    fault: 'the release of a reservation is booked without the reservation, as if money had arrived',
    cases: ['pay bank/00e6caff15', 'pay bank/088039acad', 'pay bank/0d2c6ff022', 'pay bank/df2e46cb06'],
  },
  {
    releases: ['0.4.0'],
    fault: 'a row that the balances include is left out for its status',
    cases: [
      'pay bank/0b77ffd989',
      'pay bank/947c93e1db',
      'pay bank/b65d551d22',
      'pay bank/d34907d263',
      'pay bank/d4d964e071',
    ],
  },
  {
    releases: ['0.4.0'],
    fault: 'a payment is left out for the status of a receipt or an invoice',
    cases: ['pay bank/1f557ee76c', 'pay bank/2d2aebbecd', 'pay bank/399abca2f9'],
  },
  {
    releases: ['0.3.0', '0.4.0'],
    fault: 'a payment is left out for the English status of its receipt',
    cases: ['pay bank/4dfa13ed4f'],
  },
  {
    releases: ['0.3.0'],
    fault: 'a failed payment is booked, although the balances exclude it',
    cases: [
      'pay bank/2a6d1f9adc',
      'pay bank/2a7ed07eda',
      'pay bank/8f89833d20',
      'pay bank/a513e003ed',
      'pay bank/a908d327a1',
      'pay bank/f95b04baee',
    ],
  },
  {
    releases: ['0.3.0'],
    fault: 'a cancelled, scheduled or held payment is booked',
    cases: [
      'pay bank/2d8e2ae014',
      'pay bank/462a764349',
      'pay bank/827aa6838d',
      'pay bank/8c6e39ccd3',
      'pay bank/ac0ca6fabd',
      'pay bank/fb0a6459a7',
    ],
  },
  {
    releases: ['0.3.0'],
    fault: 'an empty column is read as the amounts, so every entry is lost',
    cases: ['pay bank/6aa6dac7f8', 'pay bank/dd585ede7b', 'pay bank/e55c47dd0e'],
  },
  {
    releases: ['0.3.0'],
    fault: 'cents are read as euros, which the balances contradict',
    cases: ['pay bank/84c8795297'],
  },
  {
    releases: ['0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '0.10.0'],
    fault:
      'unsigned amounts are guessed to be money in, although their kinds, such as "Transfer", go either way',
    cases: ['pay bank/2976a2d367', 'pay bank/f66e561d39'],
  },
  {
    releases: ['0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '0.10.0', '0.11.0'],
    fault: 'a payment is booked although its status is "Under review"',
    cases: ['pay bank/eb04c22fda'],
  },
];

/** The releases disagree, and the file does not show which was right. Today's commands must agree with one of them. */
export const AMBIGUOUS_CASES: readonly string[] = [
  // Without a list of members, "Import Costi" is a family's meter (0.3.0) or a column of costs (0.4.0).
  'inspect meter/5a1572c64b',
];
