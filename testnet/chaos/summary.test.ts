import { expect, it } from 'vitest';
import { checkThat, concludeCheck } from '../../node/outputs/reports/chain/check.ts';
import { formatSummary } from './summary.ts';

const FAULTS = 'kill pause corrupt skew partition one-way topology black-hole slow throttle'.split(' ');

it.each([0, 1, 2, 30])(
  'fits a long storm with %i failed checks, and leaves two lines for the page',
  (failures) => {
    const lines = formatSummary({
      scenario: 'storm',
      seed: '9'.repeat(19),
      ok: failures === 0,
      status: 'failed',
      clock: 'paced',
      durationMs: 3_600_000,
      chainDurationMs: 14_400_000,
      checks: Array.from({ length: 32 }, (_, i) =>
        checkThat(`check ${i}`, i >= failures, `lost ${'f'.repeat(90)} `.repeat(9)),
      ),
      bars: [
        { name: 'convergence after the heal', valueMs: 21_000, limitMs: 20_000, verdict: 'inconclusive' },
      ],
      figures: {
        faults: Object.fromEntries(FAULTS.map((fault) => [fault, 100])),
        killsSurvived: 100,
        writes: { accepted: 0, refused: 3, unanswered: 1 },
        outcomes: { mined: 9000, refused: 100, displaced: 100, noChance: 100, open: 10, lost: 2 },
        stillOpen: { notDue: 7, notFinal: 3, laterStep: 0 },
      },
    });

    expect(lines.length).toBeLessThanOrEqual(12);
    expect(lines.filter((line) => line.length > 80)).toEqual([]);

    const text = lines.join('\n');
    expect(text).toContain('no write was accepted: 3 refused, 1 unanswered');
    expect(text).toContain('2 lost');
    expect(text).toContain('convergence after the heal: 21.0 s');
    expect(text.includes('FAILED check 0')).toBe(failures > 0);
  },
);

it('says what it did not check or judge, also beside a failure', () => {
  const lines = formatSummary({
    scenario: 'mine',
    seed: '1',
    ok: false,
    status: 'failed',
    clock: 'real-time',
    durationMs: 1000,
    checks: [checkThat('one tip', false, 'two'), concludeCheck('finality returns', { skip: 'no tip' })],
    bars: [],
    figures: {
      faults: { partition: 1 },
      outcomes: { mined: 9, refused: 0, displaced: 0, noChance: 0, open: 2, lost: 0 },
      stillOpen: { notDue: 2, notFinal: 0, laterStep: 0 },
      unjudgedWrites: 1,
      lastJudgedStep: 4,
      notAwaited: 'a split',
    },
  });

  expect(lines.slice(2)).toEqual([
    '  transactions    11 sent: 9 in blocks, 2 still pending (not yet due), 0 lost',
    'Checks: 1 failed, 1 skipped',
    '  FAILED one tip: two',
    '  Not checked: whether finality returns (no tip)',
    '  Not judged: 1 write from clients, and the steps after 4 (a split)',
  ]);
});
