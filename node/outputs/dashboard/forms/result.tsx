/** The one way in which a form shows what came of its last attempt. */
import { type ReactNode, useEffect } from 'react';
import type { Stage, Submission } from './submission.ts';

/** What a result needs of its form's submission. */
export type Followed = Pick<Submission<unknown, unknown>, 'follow'>;

/** Shows the result until its subject is over. The form then forgets the attempt, so that the result cannot return. */
export function FormResult({ of, stage, children }: { of: Followed; stage: Stage; children: ReactNode }) {
  useEffect(() => of.follow(stage), [of, stage]);
  return stage === 'over' ? null : children;
}
