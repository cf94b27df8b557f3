/** Colours and marks that the pictures of the network share. */
import type { LabNode } from '../../../../daemon/rpc/schema/lab.ts';
import type { messages } from '../../messages.ts';

const BRANCH_TONES = 4;

/** The colour class of a followed branch; grey for a node whose branch is unknown. */
export const chooseTone = (branch: number): string =>
  branch < 0 ? 'tone-5' : `tone-${(branch % BRANCH_TONES) + 1}`;

export type Condition = keyof typeof messages.network.states;

export const readCondition = ({ state, paused }: Pick<LabNode, 'state' | 'paused'>): Condition =>
  paused ? 'paused' : state;
