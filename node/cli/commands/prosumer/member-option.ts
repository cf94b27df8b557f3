/** The member that a `prosumer` command is about. */
import type { RpcClient } from '../../../daemon/rpc/client.ts';
import { usageError } from '../../../platform/util/usage-error.ts';

export const MEMBER_OPTION = {
  type: 'string',
  describe: "Member, such as p-0003 (default: this node's member)",
} as const;

/** The node's own member. Throws USAGE if the node is not a member. */
export async function ownMember(client: RpcClient): Promise<string> {
  const { member, name } = await client.call('node_info');
  if (member !== null) return member;
  throw usageError(`${name} is not a member`, 'specify a member, such as --member p-0003');
}
