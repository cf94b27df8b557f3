/** Handlers for a member's own changes: assets, meter and departure. */

import { findDepartureStep } from '../../chain/market/rules/membership.ts';
import { checkTransactionVersion } from '../../chain/market/rules/upgrade.ts';
import { accountName } from '../../chain/protocol/accounts.ts';
import { bodyRoot, createBody } from '../../chain/protocol/codec.ts';
import { buildAmendment, NEVER } from '../../chain/protocol/membership.ts';
import type { Payloads } from '../../chain/protocol/types.ts';
import { toHex } from '../../platform/util/bytes.ts';
import { WattmeshError } from '../../platform/util/errors.ts';
import { type NodeAccess, tipState } from '../access/node-access.ts';
import type { RpcHandlers } from '../rpc/schema/methods.ts';
import { memberOfHome, registrationBody } from '../setup/admission/registration.ts';
import { NO_METER_KEY, singleUseSigner } from '../setup/admission/without-node.ts';
import { meterChangeOf, priceFinalReading } from './meter-changes.ts';
import type { Queries } from './queries.ts';
import { leaveStepOf } from './regulator/membership-decrees.ts';
import { lastOpenStep, refusalOf, sendSigned } from './signed-transactions.ts';

type Handlers = Pick<
  RpcHandlers,
  | 'member_update'
  | 'member_leave'
  | 'member_recordMeter'
  | 'regulator_registerHome'
  | 'regulator_priceFinalReading'
>;

function ownAccount({ signer, config }: NodeAccess): number {
  if (signer !== null && config.member !== null) return config.member;
  throw new WattmeshError({
    code: 'MEMBER_DISABLED',
    message: 'this node is not a member',
    remedy: "use the member's node, after its admission: wattmesh member status",
  });
}

async function send<K extends 'declare' | 'meter'>(access: NodeAccess, kind: K, payload: Payloads[K]) {
  const account = ownAccount(access);
  const body = createBody({ kind, step: lastOpenStep(access), account, sequence: 0, payload });
  const unsupported = checkTransactionVersion(tipState(access), body);
  if (unsupported !== null) throw refusalOf(unsupported);

  const duplicate = 'a member can make one such change per step: try again in the next step';
  return {
    ...(await sendSigned(access, { body, signer: access.signer!, duplicate })),
    member: accountName(account),
  };
}

export function membershipHandlers(queries: Queries): Handlers {
  const { access } = queries;
  return {
    member_update: (assets) => send(access, 'declare', buildAmendment(ownAccount(access), assets)),
    async member_leave(departure) {
      const account = ownAccount(access);
      const state = tipState(access);
      const leaveStep = leaveStepOf(access, departure, findDepartureStep(state, account));

      return {
        ...(await send(access, 'declare', buildAmendment(account, { leaveStep }))),
        fromStep: leaveStep === NEVER ? null : leaveStep,
        isMiner: state.miners().some(({ member }) => member === account),
      };
    },
    async member_recordMeter(params) {
      const change = meterChangeOf(access, ownAccount(access), params);
      return { ...(await send(access, 'meter', change)), base: change.base };
    },
    async regulator_registerHome({ home }) {
      const signer = singleUseSigner();
      const body = registrationBody(memberOfHome(home, signer.publicKey, NO_METER_KEY), lastOpenStep(access));
      const sent = await sendSigned(access, { body, signer, duplicate: 'repeat the command' });
      return { ...sent, registration: toHex(bodyRoot(body)) };
    },
    regulator_priceFinalReading: (params) => priceFinalReading(queries, params),
  };
}
