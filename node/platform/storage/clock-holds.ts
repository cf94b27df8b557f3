/** LevelDB works in other threads, which a jumping clock cannot see. */
import { chainClock } from '../time/clock.ts';

type Methods<Name extends string> = Record<Name, (...args: never[]) => unknown>;

function wrap<Name extends string>(
  target: Methods<Name>,
  names: Name[],
  onResult: (result: never) => void,
): void {
  for (const name of names) {
    const original = target[name];
    target[name] = (...args) => {
      const result = original.apply(target, args);
      onResult(result as never);
      return result;
    };
  }
}

/** Makes the clock wait for the reads and writes of this database. */
export function holdClockFor(db: Methods<'get' | 'batch' | 'iterator' | 'keys'>): void {
  wrap(db, ['get', 'batch'], chainClock.hold);
  wrap(db, ['iterator', 'keys'], (iterator) =>
    wrap(iterator, ['next', 'nextv', 'all', 'close'], chainClock.hold),
  );
}
