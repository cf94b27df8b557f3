/** What the page for neighbours says about the load on the grid. */
import type { FirstPage } from '../../savings/first-page-types.ts';
import type { TableView, Writer } from './writer.ts';

/** Empty for a plan, and where the peaks are unknown. */
export function tabulatePeaks({ say, tenths }: Writer, { peaks = [] }: FirstPage): TableView[] {
  if (peaks.length === 0) return [];

  const estimate = peaks[0]!.policy?.isEstimate ? ` (${say('peakEstimate')})` : '';
  const rows: [string, (number | null | undefined)[]][] = [
    [say('peakPlanned'), peaks.map(({ kw }) => kw)],
    [say('peakUnplanned'), peaks.map(({ unplannedKw }) => unplannedKw)],
    [say('peakWithPolicy') + estimate, peaks.map(({ policy }) => policy?.withKw)],
    [say('peakWithoutPolicy') + estimate, peaks.map(({ policy }) => policy?.withoutKw)],
  ];

  return [
    {
      title: say('peaksTitle'),
      columns: [
        { title: say('peakCase'), isNumber: false },
        ...peaks.map(({ direction }) => ({ title: say(`${direction}Peak`), isNumber: true })),
      ],
      rows: rows
        .filter(([, kws]) => kws[0] != null)
        .map(([label, kws]) => ({ cells: [label, ...kws.map((kw) => (kw == null ? '–' : tenths(kw)))] })),
      notes: [say('peaksNote')],
    },
  ];
}

/** Peaks that planning or the policy raised, and devices that a connection left short. */
export function listGridCautions(
  { say, tenths }: Writer,
  { peaks = [], shortfalls = [] }: FirstPage,
): string[] {
  const rises = peaks.flatMap(({ direction, rises: own }) =>
    own.map(({ cause, fromKw, toKw }) =>
      say(`${cause}Raises`, { peak: say(`${direction}PeakName`), from: tenths(fromKw), to: tenths(toKw) }),
    ),
  );
  const names = shortfalls
    .map(({ name, wh }) => `${name} (${tenths(Math.max(0.1, wh / 1000))} kWh)`)
    .join(', ');
  return names === '' ? rises : [...rises, say('shortfalls', { names })];
}
