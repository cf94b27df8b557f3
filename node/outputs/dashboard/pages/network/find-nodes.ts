/** Finds a testnet's nodes by what commands and pages print of them. */
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';

type Node = Pick<LabNode, 'name' | 'member' | 'peerId'>;

/** The names of the nodes that a name, a member id, a peer id or a range such as `n06-n10` means. */
export function findNodes(nodes: readonly Node[], typed: string): string[] {
  const wanted = typed.toLowerCase();
  const one = nodes.find(
    ({ name, member, peerId }) => name === wanted || member === wanted || peerId === typed,
  );
  if (one !== undefined) return [one.name];

  const names = nodes.map(({ name }) => name);
  const [, first, stem, from, last, to] = /^(([a-z]+)(\d+))-(\2(\d+))$/.exec(wanted) ?? [];
  if (!names.includes(first ?? '') || !names.includes(last ?? '')) return [];

  return names.filter((name) => {
    const number = name.startsWith(stem!) ? Number(name.slice(stem!.length)) : Number.NaN;
    return number >= Number(from) && number <= Number(to);
  });
}
