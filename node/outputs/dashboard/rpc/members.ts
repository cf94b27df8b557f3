/** Fetches all members. */
import { type UseQueryResult, useQuery } from '@tanstack/react-query';
import type { Result } from '../../../daemon/rpc/schema/methods.ts';
import { call, type RpcFailure } from './client.ts';
import { readAllPages } from './pages.ts';

export type Member = Result<'prosumer_list'>['items'][number];

const allMembers = (): Promise<Member[]> => readAllPages((page) => call('prosumer_list', page));

/** Refetched whenever a step changes phase. */
export function useMembers(): UseQueryResult<readonly Member[], RpcFailure> {
  return useQuery<readonly Member[], RpcFailure>({ queryKey: ['step', 'members'], queryFn: allMembers });
}
