/** Rules for oracle reports. */

import { oracleKey } from '../../protocol/authorities.ts';
import { payloadOf } from '../../protocol/codec.ts';
import type { TransactionBody } from '../../protocol/types.ts';
import type { BlockContext } from '../context.ts';
import { MAX_TEMPERATURE_CENTI_C, MAX_WHOLESALE_MICRO_EUR_PER_KWH } from '../observations.ts';
import { type Violation, violation } from '../violation.ts';
import { orderWindow } from '../windows.ts';
import { checkWindow, type Rule } from './shared.ts';

function checkObservation(context: BlockContext, body: TransactionBody): Violation | null {
  const { step, account, sequence } = body;
  const refused = checkWindow(context, step, orderWindow(context.genesis, step));
  if (refused) return refused;

  if (oracleKey(context.genesis, context.state, account) === undefined)
    return violation('TX_UNKNOWN_ACCOUNT', `unknown oracle ${account}`);
  if (sequence !== 0)
    return violation('TX_OVER_QUOTA', 'one observation per oracle and step, with sequence 0');

  // Within these ranges a price still fits 32 bits with fees and factors on top.
  const { wholesaleMicroEurPerKwh, temperatureCentiC } = payloadOf(body, 'observation');
  if (
    Math.abs(wholesaleMicroEurPerKwh) > MAX_WHOLESALE_MICRO_EUR_PER_KWH ||
    Math.abs(temperatureCentiC) > MAX_TEMPERATURE_CENTI_C
  ) {
    return violation(
      'OBSERVATION_RANGE',
      `out of range: ${wholesaleMicroEurPerKwh} microEUR/kWh, ${temperatureCentiC} centiC`,
    );
  }

  if (context.state.observations(step).some((entry) => entry.oracle === account)) {
    return violation('TX_DUPLICATE', `oracle ${account} already reported step ${step}`);
  }

  return null;
}

export const observationRule: Rule = {
  check: checkObservation,
  apply(context, body) {
    const { temperatureCentiC, wholesaleMicroEurPerKwh } = payloadOf(body, 'observation');
    context.state.pushObservation(body.step, {
      oracle: body.account,
      temperatureCentiC,
      wholesaleMicroEurPerKwh,
    });
  },
};
