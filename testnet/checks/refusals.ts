/** Fails a testnet whose nodes disagreed about the rules, even if they have agreed again since. */
import { accountName } from '../../node/chain/protocol/accounts.ts';
import { describeRefusal, groupRefusals } from '../../node/daemon/testnet-support/refusals.ts';
import { type Check, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { countText } from '../../node/platform/util/text.ts';
import type { Evidence } from './evidence.ts';
import { listActivities } from './records.ts';

export function checkRefusals(evidence: Pick<Evidence, 'manifest' | 'nodes' | 'absent' | 'sinceMs'>): Check {
  const { manifest, sinceMs = 0 } = evidence;
  const served = listActivities(evidence).filter(({ activity }) => activity.refusedBlocks !== undefined);
  const found = served
    .flatMap(({ node, activity }) => activity.refusedBlocks!.map((each) => ({ ...each, node: node.name })))
    .filter(({ atMs }) => atMs >= sinceMs);

  // An attacker signs invalid blocks on purpose. A node executes one only when its branch leads, which may be later.
  const attacksMs = served
    .flatMap(({ activity }) => activity.history?.attacks ?? [])
    .flatMap(({ fromMs, untilMs }) => (untilMs === null || untilMs >= sinceMs ? fromMs : []));
  const unexplained = found.filter(({ atMs }) => atMs < Math.min(...attacksMs));

  const homes = manifest.nodes.map(({ name, member }) => ({
    name,
    member: member === null ? null : accountName(member),
  }));
  const refusals = groupRefusals(unexplained, homes);
  const [first] = refusals;
  const more = refusals.length > 1 ? `${countText(refusals.length, 'block')}, first: ` : '';
  const isAttacked = first === undefined && found.length > 0;

  return concludeCheck('no node refused a block, except during an attack', {
    observed: served.length,
    evidence: `${countText(served.length, 'node')}${isAttacked ? `, ${countText(found.length, 'refusal')} during an attack` : ''}`,
    failure: first !== undefined && more + describeRefusal(first),
    nodes: unexplained.map(({ node }) => node),
    heights: refusals.map(({ height }) => height),
    skip: 'no node serves its list of refused blocks',
  });
}
