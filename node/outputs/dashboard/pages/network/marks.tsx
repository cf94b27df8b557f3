/** Colours and marks that the pictures of the network share. */
import type { Finding, LabNetwork, LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import { messages } from '../../messages.ts';

const BRANCH_TONES = 4;

/** The colour class of a followed branch; grey for a node whose branch is unknown. */
export const chooseTone = (branch: number): string =>
  branch < 0 ? 'tone-5' : `tone-${(branch % BRANCH_TONES) + 1}`;

export type Condition = keyof typeof messages.network.states;

export const hasFinding = ({ findings }: LabNetwork, kind: Finding['kind'], name: string): boolean =>
  findings.some((finding) => finding.kind === kind && finding.nodes.includes(name));

export const readCondition = ({ state, paused }: Pick<LabNode, 'state' | 'paused'>): Condition =>
  paused ? 'paused' : state;

export function NodeState({ network, node }: { network: LabNetwork; node: LabNode }) {
  const isStuck = hasFinding(network, 'stuck', node.name);
  return (
    <span className={`state ${isStuck ? 'down' : node.state}`} data-state={node.state}>
      {isStuck ? messages.network.stuck : messages.network.states[readCondition(node)]}
    </span>
  );
}
