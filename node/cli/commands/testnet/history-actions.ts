/** Implements `testnet history`; loaded on demand. */
import { readHistory } from '../../../../testnet/launcher/history/history.ts';
import { describeOmitted, formatEvents } from '../../../../testnet/launcher/history/text.ts';
import { findTestnet } from '../../../../testnet/launcher/state.ts';
import type { TestnetArguments } from '../../options.ts';
import { printLine, printNote } from '../../output.ts';

interface HistoryArguments extends TestnetArguments {
  id: string | undefined;
  all: boolean;
}

export function history({ dir, id, all, json }: HistoryArguments): void {
  const { events, omitted, notes } = readHistory(findTestnet(dir), { id, all });

  if (json) process.stdout.write(events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  else
    for (const line of events.length === 0 ? ['Nothing was recorded.'] : formatEvents(events))
      printLine(line);

  const left = describeOmitted(omitted);
  if (left !== null)
    (json ? printNote : printLine)(omitted.races > 0 ? `${left} --all adds the races.` : left);
  for (const note of notes) printNote(`note: ${note}`);
}
