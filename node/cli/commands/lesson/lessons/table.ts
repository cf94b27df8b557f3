/** All self-grading labs, in teaching order. */
import { WattmeshError } from '../../../../platform/util/errors.ts';
import { billLesson } from './bill.ts';
import { blockLesson } from './block.ts';
import { doubleSellLesson } from './double-sell.ts';
import { finalityLesson } from './finality.ts';
import type { Lesson } from './interface.ts';

export const LESSONS: readonly Lesson[] = [doubleSellLesson, billLesson, blockLesson, finalityLesson];

/** Throws LESSON_NOT_FOUND. */
export function requireLesson(name: string): Lesson {
  const found = LESSONS.find((lesson) => lesson.name === name);
  if (found !== undefined) return found;
  throw new WattmeshError({
    code: 'LESSON_NOT_FOUND',
    message: `unknown lab "${name}"`,
    remedy: 'list the labs: wattmesh lesson list',
  });
}
