/** Checks the requests and derives the genesis. `build` and `accept` both run this. */

import { createGenesisBlock, createGenesisState } from '../../../chain/consensus/genesis.ts';
import { MIN_MINERS } from '../../../chain/protocol/authorities.ts';
import { blockId } from '../../../chain/protocol/codec.ts';
import { genesisFromJson } from '../../../chain/protocol/genesis-file.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { isObject } from '../../../inputs/config/json-text.ts';
import { fromHex } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { NO_METER_KEY, unusableAccountKey } from '../../roles/member/without-node.ts';
import { memberOfHome } from '../admission/registration.ts';
import { genesisFileText } from '../node-folder.ts';
import { type FoundingRequest, isSame, type Plan, type Terms } from './documents.ts';
import { foundedPreset } from './parameters.ts';
import { checkSchedule } from './schedule.ts';
import { requireSignatures } from './signatures.ts';

/** A request and its label in error messages. */
export interface LabelledRequest {
  label: string;
  request: FoundingRequest;
}

export interface Founding {
  plan: Plan;
  requests: readonly FoundingRequest[];
  genesis: Genesis;
  genesisText: string;
  /** Id of block 0. */
  genesisHash: string;
}

function listDifferences(found: unknown, expected: unknown, path: readonly string[] = []): string[] {
  if (isSame(found, expected)) return [];
  if (isObject(found) && isObject(expected)) {
    return Object.keys({ ...expected, ...found }).flatMap((key) =>
      listDifferences(found[key], expected[key], [...path, key]),
    );
  }

  const text = (value: unknown) => JSON.stringify(value) ?? 'unset';
  return [`${path.join('.')} is ${text(found)}, not ${text(expected)}`];
}

/** Throws FOUNDING_TERMS with the fields that differ. */
export function requireAgreement(label: string, signed: object, expected: object): void {
  if (isSame(signed, expected)) return;
  throw new WattmeshError({
    code: 'FOUNDING_TERMS',
    message: `${label} was signed for other terms: ${listDifferences(signed, expected).join('; ')}`,
    remedy: 'its founder must run "wattmesh genesis request" again with the agreed community file',
  });
}

function requireDistinct(all: readonly LabelledRequest[]): void {
  const owners = new Map<string, string>();
  for (const { label, request } of all) {
    const claims = [
      ...Object.values(request.keys).map((key) => `key ${key}`),
      `member "${request.name.normalize()}"`,
      ...(request.address === null ? [] : [`address ${request.address}`]),
    ];
    for (const claim of claims) {
      if (owners.has(claim)) {
        throw new WattmeshError({
          code: 'FOUNDING_DUPLICATE',
          message: `duplicate ${claim} in ${owners.get(claim)} and ${label}`,
          remedy: 'use one request per founder, each from its own data folder and with its own address',
        });
      }
      owners.set(claim, label);
    }
  }
}

/** Throws FOUNDING_SIGNATURE, FOUNDING_TERMS, FOUNDING_DUPLICATE and FOUNDING_TOO_FEW. */
export function checkRequests(
  all: readonly LabelledRequest[],
  terms: Terms,
  absent: readonly string[] = [],
): void {
  for (const { label, request } of all) {
    requireSignatures(request, label);
    requireAgreement(label, request.terms, terms);
  }
  requireDistinct(all);

  const miners = all.filter(({ request }) => request.mines).length;
  if (miners < MIN_MINERS) {
    const missing = absent.length === 0 ? '' : `; there is none from: ${absent.join(', ')}`;
    throw new WattmeshError({
      code: 'FOUNDING_TOO_FEW',
      message: `a community needs at least ${MIN_MINERS} miners, but the requests have ${miners}`,
      remedy: `collect ${MIN_MINERS - miners} more from founders who mine${missing}`,
    });
  }

  if (all.every(({ request }) => request.address === null)) {
    throw new WattmeshError({
      code: 'FOUNDING_TOO_FEW',
      message: 'no request has an address, so the nodes could not find each other',
      remedy: 'at least one founder, preferably three, must repeat "wattmesh genesis request" with --address',
    });
  }
}

/** At most 64 bytes, cut between characters. */
function chainName({ name }: Terms, { rehearsal }: Plan): Uint8Array {
  const bytes = new Uint8Array(64);
  const { written } = new TextEncoder().encodeInto(rehearsal === null ? name : `rehearsal-${name}`, bytes);
  return bytes.slice(0, written);
}

/** For checked requests in member order. Throws USAGE for the schedule, and the broken genesis rule. */
export function deriveFounding(requests: readonly FoundingRequest[], plan: Plan): Founding {
  const { terms } = requests[0]!;
  checkSchedule(plan, terms);

  const { protocol, params, policy, grantNanoEur } = foundedPreset(requests, plan);
  const members = [
    ...requests.map(({ home, keys }) => memberOfHome(home, fromHex(keys.account)!, fromHex(keys.meter)!)),
    ...(plan.withoutNode ?? []).map(({ home }, i) =>
      memberOfHome(home, unusableAccountKey(requests.length + i), NO_METER_KEY),
    ),
  ];

  const genesis: Genesis = {
    name: chainName(terms, plan),
    timeMs: plan.timeMs,
    version: protocol,
    membersOnly: true,
    params,
    policy,
    members,
    miners: members.flatMap(({ key }, member) => (requests[member]?.mines ? [{ member, key }] : [])),
    regulatorThreshold: plan.regulatorThreshold,
    regulators: plan.regulators.map((member) => fromHex(requests[member]!.keys.regulator)!),
    oracles: plan.oracles.map((member) => fromHex(requests[member]!.keys.oracle)!),
    feederKey: new Uint8Array(32),
    grantNanoEur,
  };

  const genesisText = genesisFileText(genesis, { development: false });
  const block = createGenesisBlock(genesis, createGenesisState(genesis), genesisFromJson(genesisText).nonce);
  return { plan, requests, genesis, genesisText, genesisHash: blockId(block.signedHeader.header).toHex() };
}
