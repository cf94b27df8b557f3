/** Handlers for a member's own changes: assets, meter and departure. */

import { findDepartureStep } from '../../chain/market/rules/membership.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { createBody } from '../../chain/protocol/codec.ts';
import { buildAmendment, NEVER } from '../../chain/protocol/membership.ts';
import type { Payloads } from '../../chain/protocol/types.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { buildMeterChange } from './meter-changes.ts';
import { chooseLeaveStep } from './regulator/membership-decrees.ts';
import { handleSigning, prepareWrite, requireMember } from './writes/signing.ts';
import { lastOpenStep } from './writes/windows.ts';

type Handlers = Pick<RpcHandlers, 'member_update' | 'member_leave' | 'member_recordMeter'>;

const requireOwnAccount = (access: NodeAccess): number =>
  requireMember(access, 'change the membership').account;

function prepareChange<K extends 'declare' | 'meter', Fields extends object>(
  access: NodeAccess,
  kind: K,
  payload: Payloads[K],
  fields: Fields,
) {
  const account = requireOwnAccount(access);
  const body = createBody({ kind, step: lastOpenStep(access), account, sequence: 0, payload });

  const duplicate = 'a member can make one such change per step: try again in the next step';
  return prepareWrite(
    access,
    { body, signer: access.signer!, duplicate },
    { member: accountName(account), ...fields },
  );
}

export function membershipHandlers(access: NodeAccess): Handlers {
  return {
    member_update: handleSigning(access, 'member_update', ({ pvWp, batteryWh }) =>
      prepareChange(access, 'declare', buildAmendment(requireOwnAccount(access), { pvWp, batteryWh }), {}),
    ),
    member_leave: handleSigning(access, 'member_leave', (departure) => {
      const account = requireOwnAccount(access);
      const state = tipState(access);
      const leaveStep = chooseLeaveStep(access, departure, findDepartureStep(state, account));

      return prepareChange(access, 'declare', buildAmendment(account, { leaveStep }), {
        fromStep: leaveStep === NEVER ? null : leaveStep,
        isMiner: state.miners().some(({ member }) => member === account),
      });
    }),
    member_recordMeter: handleSigning(access, 'member_recordMeter', (params) => {
      const change = buildMeterChange(access, requireOwnAccount(access), params);
      return prepareChange(access, 'meter', change, { base: change.base });
    }),
  };
}
