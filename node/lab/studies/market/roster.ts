/** Maps members to a study's homes, following the chain's admissions and departures. */
import { accountName } from '../../../chain/protocol/accounts.ts';
import { ACTION_KINDS } from '../../../chain/protocol/action-kinds.ts';
import type { RegulatorAction } from '../../../chain/protocol/receipts.ts';
import { assert } from '../../../platform/util/errors.ts';

export interface Roster {
  /** Takes the actions of every block, in order. Throws if a member is admitted while no home is vacant. */
  observe(actions: readonly RegulatorAction[]): void;
  /** Founder `n` has home `n`. A joiner moves into the home that has been vacant longest. */
  homeOf(account: number): number;
  /** Whether the member has joined by this step and not left. */
  isMember(account: number, step: number): boolean;
}

export function createRoster(founders: number): Roster {
  const stays = Array.from({ length: founders }, (_, home) => ({ home, fromStep: 0, untilStep: Infinity }));
  const vacant: number[] = [];

  return {
    observe(actions) {
      for (const { kind, member, fromStep } of actions) {
        const name = ACTION_KINDS[kind];
        if (name === 'leave') stays[member]!.untilStep = fromStep;
        if (name === 'leave-cancelled') stays[member]!.untilStep = Infinity;
        if (name === 'left') vacant.push(stays[member]!.home);
        if (name !== 'admit') continue;

        const home = vacant.shift();
        assert(home !== undefined, `the study has no vacant home for ${accountName(member)}`);
        stays[member] = { home, fromStep, untilStep: Infinity };
      }
    },
    homeOf: (account) => stays[account]!.home,
    isMember: (account, step) => stays[account]!.fromStep <= step && step < stays[account]!.untilStep,
  };
}
