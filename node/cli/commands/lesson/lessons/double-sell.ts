/** The lab on selling the same energy twice. */
import { WattmeshError } from '../../../../platform/util/errors.ts';
import type { Attempt, Lesson, Mark } from './interface.ts';

/** 10 EUR/kWh: too high to match, so the lab moves no money. */
const NOBODY_PAYS_MICRO_EUR_PER_KWH = 10_000_000;

/**
 * Offers the connection's full capacity for a step, waits for inclusion in a block, then offers one more Wh. If the
 * member has already sold in this step, the same rule rejects the first order.
 */
async function sellTwice({ client, passTime }: Attempt): Promise<WattmeshError | null> {
  const { member } = await client.call('node_info');
  const { connectionW } = await client.call('prosumer_get', { id: member ?? '' });
  const { calendarMs, step } = await client.call('market_getStep');
  const next = await client.call('market_getStep', { step: step + 1 });
  const energyWh = Math.floor((connectionW * (next.calendarMs - calendarMs)) / 3_600_000);
  const ask = { side: 'sell', limitMicroEurPerKwh: NOBODY_PAYS_MICRO_EUR_PER_KWH } as const;
  try {
    const first = await client.call('market_submitOrder', { ...ask, energyWh });
    while ((await client.call('tx_get', { id: first.id })).status === 'pending') {
      await passTime();
    }
    await client.call('market_submitOrder', { ...ask, energyWh: 1, step: first.step });
    return null;
  } catch (error) {
    // A failure to advance the clock is no refusal of the order.
    if (error instanceof WattmeshError && error.code !== 'TESTNET_STALLED') return error;
    throw error;
  }
}

async function check(attempt: Attempt): Promise<Mark[]> {
  const { answer } = attempt;
  if (answer === undefined) {
    return [
      {
        ok: false,
        text: 'enter the error code of the rejected second order: --answer CODE',
      },
    ];
  }
  const refusal = await sellTwice(attempt);
  if (refusal === null)
    return [{ ok: false, text: 'the second order was accepted: try again in the next step' }];
  return [
    { ok: true, text: `orders above the connection capacity are rejected: ${refusal.message}` },
    { ok: refusal.code === answer, text: `your answer: ${answer}` },
  ];
}

export const doubleSellLesson: Lesson = {
  name: 'double-sell',
  question: 'What prevents a member from selling the same kilowatt-hour twice?',
  minutes: 5,
  steps: [
    'wattmesh rpc prosumer_get id=p-0002                       # connectionW: the connection capacity of n03',
    'wattmesh market order sell --kwh 3 --min 10 --node n03    # offer the full capacity at a price that will not match',
    'wattmesh market order sell --kwh 3 --min 10 --node n03    # repeat, adding --step and the step of the first',
    'wattmesh lesson check double-sell --answer CODE           # the code in parentheses at the end of the error',
    'Every node enforces this rule in every block, so a seller cannot bypass it with modified software.',
  ],
  check,
};
