/** Records which files each notice is about, so that billing can leave out those of old downloads. */
import { type Period, periodOf, type Series } from './series.ts';

export class NoticeLog {
  readonly #isClosed: (period: Period) => boolean;
  /** By path, whether all that was read from a file lies in closed months. */
  readonly #isOld = new Map<string, boolean>();
  readonly #paths = new Map<string, readonly string[]>();

  constructor(isClosed: (period: Period) => boolean = () => false) {
    this.#isClosed = isClosed;
  }

  addReadings(path: string, series: Series): void {
    this.#isOld.set(path, (this.#isOld.get(path) ?? true) && this.#isClosed(periodOf(series)));
  }

  /** Returns the notice. */
  attribute(paths: readonly string[], notice: string): string {
    this.#paths.set(notice, paths);
    return notice;
  }

  /** False for a file that gave no readings, because a notice is its only trace. */
  isOldFile(path: string): boolean {
    return this.#isOld.get(path) === true;
  }

  isOldNotice(notice: string): boolean {
    return this.#paths.get(notice)?.every((path) => this.isOldFile(path)) === true;
  }
}
