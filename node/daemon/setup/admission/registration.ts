/** Builds and finds `register` transactions. */

import type { Core } from '../../../chain/core/node.ts';
import { deriveRegistrant } from '../../../chain/market/rules/joining.ts';
import { createBody, kindOf, payloadOf } from '../../../chain/protocol/codec.ts';
import { HEATING_TYPES } from '../../../chain/protocol/households.ts';
import { STATUS } from '../../../chain/protocol/membership.ts';
import type { Signer } from '../../../chain/protocol/signing.ts';
import type { Member, TransactionBody } from '../../../chain/protocol/types.ts';
import type { HomeConfig, NodeConfig } from '../../../inputs/config/node-config.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';

export function registrationBody(member: Member, step: number): TransactionBody {
  return createBody({
    kind: 'register',
    step,
    account: deriveRegistrant(member.key),
    sequence: 0,
    payload: { member },
  });
}

export function memberOfHome(home: HomeConfig, key: Uint8Array, meterKey: Uint8Array): Member {
  return {
    ...home,
    key,
    meterKey,
    heating: HEATING_TYPES.indexOf(home.heating),
    status: STATUS.active,
    suspendedUntilStep: 0,
    creditLimitNanoEur: BigInt(home.creditLimitNanoEur),
  };
}

/** The household data to register. Throws MEMBER_KEYS_MISSING, MEMBER_HOME_MISSING. */
export function householdOf(given: {
  config: NodeConfig;
  signer: Signer | null;
  meterKey?: Uint8Array | undefined;
}): { signer: Signer; member: Member } {
  const { signer, meterKey, config } = given;
  if (signer === null || meterKey === undefined) {
    throw new WattmeshError({
      code: 'MEMBER_KEYS_MISSING',
      message: `node ${config.name} has no account and meter keys`,
      remedy: 'create a data folder with keys: wattmesh init --join ADDRESS --data-dir DIR',
    });
  }

  const home = config.household?.home ?? null;
  if (home === null) {
    throw new WattmeshError({
      code: 'MEMBER_HOME_MISSING',
      message: `node.json of ${config.name} does not describe a household`,
      remedy: 'set "household.home" in node.json and restart the node; "wattmesh init --join" writes it',
    });
  }

  return { signer, member: memberOfHome(home, signer.publicKey, meterKey) };
}

/** A key's registration that is awaiting inclusion in a block. */
export function submittedRegistration(core: Core, key: Uint8Array): TransactionBody | null {
  const entry = core.mempool.list().find(({ transaction: { body } }) => {
    return kindOf(body) === 'register' && equalBytes(payloadOf(body, 'register').member.key, key);
  });
  return entry?.transaction.body ?? null;
}
