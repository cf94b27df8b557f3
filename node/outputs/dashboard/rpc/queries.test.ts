import { QueryObserver } from '@tanstack/react-query';
import { expect, it, onTestFinished } from 'vitest';
import { queryClient, refresh } from './queries.ts';

it('shows a slow answer although more blocks arrived, and then asks again', async () => {
  const answers: ((height: number) => void)[] = [];
  const queryFn = () => new Promise<number>((resolve) => answers.push(resolve));
  const observer = new QueryObserver(queryClient, { queryKey: ['block'], queryFn, initialData: 0 });
  onTestFinished(observer.subscribe(() => {}));

  for (let block = 1; block <= 3; block++) refresh('block');
  answers[0]!(1);

  await expect.poll(() => [observer.getCurrentResult().data, answers.length]).toEqual([1, 2]);
});
