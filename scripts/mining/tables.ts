/** Prints the tables of docs/difficulty.md, except those of `wattmesh simulate network`. */
import { blocksAfterSleep, spacingUnderLies } from './difficulty-cells.ts';
import { searchConflicts } from './finality-cells.ts';
import { catchUp } from './fork-cells.ts';
import { deaths, insider } from './spacing-cells.ts';

const RUNS = { spacingMs: 5000, seeds: 20 };

function printTable<T>(heads: string[], cases: T[], measure: (given: T) => (string | number)[]): void {
  const rows = [heads, heads.map(() => '---'), ...cases.map(measure)];
  console.log(rows.map((cells) => `| ${cells.join(' | ')} |\n`).join(''));
}

printTable(
  ['Timestamps of half the hash power', 'Mean spacing, ms'],
  ['clock', 'earliest', 'latest'] as const,
  (stamp) => [stamp, spacingUnderLies(RUNS, 0.5, stamp).toFixed(0)],
);
console.log(`Blocks in the 300 s after a pause: ${blocksAfterSleep(RUNS).toFixed(0)}\n`);

const RACES = [
  { q: 0.3, confirmations: 12 },
  { q: 0.3, confirmations: 36 },
  { q: 0.4, confirmations: 36 },
];
printTable(['q', 'k', 'Honest timestamps', 'Earliest timestamps', 'Theory'], RACES, (race) => {
  const honest = catchUp({ ...RUNS, ...race, races: 5000, stamp: 'clock' });
  const early = catchUp({ ...RUNS, ...race, races: 5000, stamp: 'earliest' });
  const chances = [honest.probability, early.probability, honest.expected];
  return [race.q, race.confirmations, ...chances.map((chance) => chance.toFixed(4))];
});

printTable(
  ['Insiders', 'Off: their blocks', 'Off: timely finality', 'On: their blocks', 'On: timely finality'],
  [1, 2, 3],
  (insiders) => {
    const given = { ...RUNS, finalityDepth: 36, insiders, share: 0.995 };
    const results = [false, true].map((isSpaced) => insider({ ...given, isSpaced }, RUNS.seeds));
    return [insiders, ...results.flatMap((run) => [run.share.toFixed(3), run.finalWithin60.toFixed(2)])];
  },
);

printTable(
  ['Failed', 'Off: ten minutes', 'Off: next hour', 'On: ten minutes', 'On: next hour'],
  [5, 7, 8, 9],
  (dead) => {
    const results = [false, true].map((isSpaced) => deaths({ ...RUNS, isSpaced, dead }, RUNS.seeds));
    return [dead, ...results.flatMap((run) => [run.firstTenMinutes, run.nextHour].map(Math.round))];
  },
);

printTable(['Dishonest miners', 'Moving partitions', 'Fixed partition'], [0, 3, 4], (equivocators) => {
  const given = { ...RUNS, depth: 12, miners: 10, equivocators };
  const moving = searchConflicts({ ...given, firstSide: null, blocks: 1500 });
  const fixed = searchConflicts({ ...given, firstSide: 3, blocks: 600 });
  return [equivocators, moving.conflicts, fixed.conflicts];
});
