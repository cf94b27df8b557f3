/** Records what a testnet's agent decided and what was refused, for the check that its orders reached a block. */
import { listParties } from '../../chain/market/parties.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { kindOf, payloadOf } from '../../chain/protocol/codec.ts';
import type { AgentRecorder } from '../roles/member/options.ts';
import type { Journal } from './journal.ts';

export function recordDecisions(journal: Journal): AgentRecorder {
  return {
    onDecided(account, body) {
      const kind = kindOf(body) === 'order' ? 'order' : 'contract';
      const partner = listParties(body).find((party) => party !== accountName(account));
      const { energyWh } = payloadOf(body, kind);
      journal.note({ event: 'decided', trade: { kind, step: body.step, energyWh, partner } });
    },
    onRefused: (refusal) => journal.note({ event: 'refused', refusal }),
  };
}
