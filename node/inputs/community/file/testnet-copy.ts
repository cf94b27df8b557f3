/** What a testnet copies of a community file, and what it shows without the token. */
import { accountName } from '../../../chain/protocol/accounts.ts';
import { placeOf } from './homes.ts';
import type { MemberSection } from './member-schema.ts';
import { CommunityPlan } from './plan.ts';
import type { CommunityFile } from './schema.ts';

/** An allow-list, so that a new field stays private until it is added here. */
export const TESTNET_FIELDS = {
  file: [
    'name',
    'timeZone',
    'location',
    'currency',
    'stepMinutes',
    'tariff',
    'prices',
    'policy',
    'creditLimit',
    'grant',
    'mainMeter',
    'members',
  ],
  member: [
    'name',
    'tariff',
    'connectionKw',
    'exportLimitKw',
    'location',
    'neighbourhood',
    'creditLimit',
    'pv',
    'battery',
    'ev',
    'waterHeater',
    'highImportCostPerKwh',
    'home',
  ],
  pv: ['kwp', 'addKwp', 'tilt', 'azimuth', 'kwhPerKwp'],
};

function pickFields(section: object, fields: readonly string[]): object {
  return Object.fromEntries(
    Object.entries(section).filter(([field, value]) => fields.includes(field) && value !== undefined),
  );
}

/** Exact coordinates are an address, so they are rounded as on the chain. */
function roundLocation(file: CommunityFile, location: CommunityFile['location']): CommunityFile['location'] {
  if (location === undefined) return undefined;

  const { latitudeMicroDeg, longitudeMicroDeg } = placeOf(file, location);
  return { latitude: latitudeMicroDeg / 1e6, longitude: longitudeMicroDeg / 1e6 };
}

function copyMember(file: CommunityFile, member: MemberSection): object {
  // Without its file, a PV section is valid only if it has a size.
  const hasSize = (member.pv?.kwp ?? member.pv?.addKwp) !== undefined;
  const pv = hasSize ? pickFields(member.pv!, TESTNET_FIELDS.pv) : undefined;

  return pickFields({ ...member, pv, location: roundLocation(file, member.location) }, TESTNET_FIELDS.member);
}

/** The copy gives the same genesis. Its keys are in the schema's order, so two copies can be compared as JSON. */
export function copyForTestnet(plan: CommunityPlan): CommunityPlan {
  const { file } = plan;
  const members = file.members.map((member) => copyMember(file, member));
  const location = roundLocation(file, file.location);

  return CommunityPlan.parse({
    ...plan,
    file: pickFields({ ...file, location, members }, TESTNET_FIELDS.file),
  });
}

/** As `copyForTestnet`, without own tariffs, and with member ids in place of names. */
export function copyForPublic(plan: CommunityPlan): CommunityPlan {
  const members = plan.file.members.map((member, index) => ({
    ...member,
    name: accountName(index),
    tariff: undefined,
  }));

  return copyForTestnet({ ...plan, file: { ...plan.file, members } });
}
