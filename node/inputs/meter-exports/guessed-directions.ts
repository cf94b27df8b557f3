/** Finds the series of a meter whose direction no file states. */
import type { Meter } from './reader.ts';
import { CHANNELS, coverEachOther, isDrawn, type Period, periodOf } from './series.ts';

/** One meter in one file. */
export interface Download extends Meter {
  /** Relative to the folder. */
  readonly file: string;
  readonly layout: string;
  readonly isAlone: boolean;
  /** If it is alone: the notices of the file's unread columns, which an entry of the meter may settle. */
  readonly unread: readonly string[];
  /** The listed name in its path, if that looks like a month's. */
  readonly member?: string | undefined;
  /** Whether the file's name gives the direction. */
  readonly isDirectedByName?: boolean;
}

export interface GuessedSeries extends Period {
  readonly download: Download;
  /** Whether the meter has the other direction for the same time. */
  readonly isPaired: boolean;
}

/** The reader's notices about a direction that it guessed. */
export const isDirectionNotice = (notice: string): boolean =>
  / names no direction and is read as import$|" is read as (?:import|export): /.test(notice);

export function listGuessedSeries(downloads: readonly Download[]): GuessedSeries[] {
  const all = downloads.flatMap((download) =>
    CHANNELS.flatMap((channel) =>
      (download.channels[channel]?.byFile ?? []).map(({ series, origin }) => ({
        ...periodOf(series),
        download,
        isDraw: isDrawn(channel),
        isGuessed: origin?.isDirectionGuessed === true && !download.isDirectedByName,
      })),
    ),
  );

  return all.flatMap((own) => {
    const opposite = all.filter((other) => other.isDraw !== own.isDraw && coverEachOther(own, other));

    // Beside a stated feed-in, a meter's other series can only be what it draws.
    const isImplied = own.isDraw && opposite.some(({ isGuessed }) => !isGuessed);
    return own.isGuessed && !isImplied ? { ...own, isPaired: opposite.length > 0 } : [];
  });
}
