/** Fetches all members; the RPC returns up to 500 per page. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { call, type RpcFailure } from './client.ts';

export type Member = Result<'prosumer_list'>['items'][number];

const PAGE = 500;

async function allMembers(): Promise<Member[]> {
  const members: Member[] = [];
  let cursor: string | null | undefined;
  while (cursor !== null) {
    const page: Result<'prosumer_list'> = await call('prosumer_list', {
      limit: PAGE,
      ...(cursor === undefined ? {} : { cursor }),
    });
    members.push(...page.items);
    cursor = page.nextCursor;
  }
  return members;
}

/** Refetched whenever a step changes phase. */
export function useMembers(): UseQueryResult<readonly Member[], RpcFailure> {
  return useQuery<readonly Member[], RpcFailure>({ queryKey: ['step', 'members'], queryFn: allMembers });
}
