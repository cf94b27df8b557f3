/** The names under which a report shows homes. */
import { accountName } from '../../../chain/protocol/accounts.ts';
import { displayName } from '../../../chain/protocol/home-names.ts';
import type { ChartData } from '../../../outputs/reports/html/data.ts';
import type { ReportInput } from './input.ts';

export type NameOf = (id: string) => string;

/** A member's name in the community file, or else its display name, such as `n03 (p-0002)`. */
export function createNamer(input: Exclude<ReportInput, { kind: 'compare' }>): NameOf {
  const given = new Map(input.summary.savings?.members.map(({ id, name }) => [id, name]));

  const { nodes = null, coverage = undefined } = input.kind === 'run' ? input.summary : {};

  // Where a summary records no names, n01 is member 0.
  const numbered = (nodes ?? [])
    .filter(({ name }) => /^n\d+$/.test(name))
    .map(({ name }) => [accountName(Number(name.slice(1)) - 1), name] as const);
  const names = coverage ? Object.entries(coverage.names) : numbered;
  const homes = names.map(([member, node]) => ({ node, member, peerId: null }));

  return (id) => {
    const name = given.get(id) ?? id;
    return name === id ? displayName(homes, id) : name;
  };
}

/** Labels members and miners by name. */
export function withNames(data: ChartData, nameOf: NameOf): ChartData {
  const renameKeys = (byId: Record<string, number>) =>
    Object.fromEntries(Object.entries(byId).map(([id, value]) => [nameOf(id), value]));

  return {
    ...data,
    members: data.members.map((member) => ({ ...member, id: nameOf(member.id) })),
    links: data.links?.map(({ members: [a, b], energyWh }) => ({
      members: [nameOf(a), nameOf(b)],
      energyWh,
    })),
    blocks: data.blocks.map((block) => ({
      ...block,
      winner: nameOf(block.winner),
      powers: renameKeys(block.powers),
    })),
    blocksPerMiner: data.blocksPerMiner && renameKeys(data.blocksPerMiner),
  };
}
