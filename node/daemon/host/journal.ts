/** Starts the journal of a testnet's node, and connects its simulated home to it. */

import { isTestnetNode } from '../../inputs/community/testnet-file.ts';
import { chainClock } from '../../platform/time/clock.ts';
import { createHouseholdFile, type HouseholdFile } from '../roles/metering/household-file.ts';
import type { Metering } from '../roles/metering/metering.ts';
import type { OpenChain } from '../store/chain/open-chain.ts';
import { watchDisturbances } from '../testnet-support/disturbances.ts';
import { watchHistory } from '../testnet-support/history.ts';
import { type Journal, openJournal } from '../testnet-support/journal.ts';
import { clearStopMark, wasCorrupted } from '../testnet-support/stop-marks.ts';
import { type Assembly, isLight, type LiveNode } from './assembly.ts';

export function startJournal(
  { folder, config, log, stack }: Assembly,
  { document, core }: OpenChain,
  metering: Metering | null,
): LiveNode['journal'] {
  if (!isTestnetNode(folder.root, config, document.genesis)) return null;

  clearStopMark(folder.root);
  const journal = openJournal(folder.root, Math.floor(chainClock.wallMs()), log);
  const { stop, ...faults } = watchDisturbances(journal, core, metering);
  const history = watchHistory(journal, core, {
    isLight: isLight(config),
    isCorrupted: wasCorrupted(folder.root),
    hasCheckpoint: config.chain.checkpoint !== undefined,
  });
  stack.push({ name: 'journal', stop }, { name: 'history', stop: history.stop });
  return { ...journal, ...faults, history };
}

export function openHouseholdFile({ folder, log }: Assembly, journal: Journal | null): HouseholdFile {
  return {
    ...createHouseholdFile(folder.household),
    noteUnsaved: (err) =>
      log.warn({ err }, 'cannot save the simulated home: its readings wait for disk space'),
    noteDelivery: (delivery) => journal?.note({ event: 'delivered', delivery }),
  };
}
