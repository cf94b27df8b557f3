/** Reads the files of a start with the readers that the start uses, and opens no database. */

import { resolve } from 'node:path';
import { localeOf } from '../../../chain/protocol/locale.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { readBrokerTls } from '../../../home/metering/tls.ts';
import { readOwnHome } from '../../../inputs/community/own-home.ts';
import type { DataFolder } from '../../../inputs/config/data-folder.ts';
import type { MeteringConfig } from '../../../inputs/config/metering-config.ts';
import type { NodeConfig } from '../../../inputs/config/node-config.ts';
import { openPeersFile } from '../../../inputs/config/peers-file.ts';
import { loadChoices } from '../../../platform/p2p/peers/choices.ts';
import { readSealedFile } from '../../roles/member/sealed-orders.ts';
import { readHouseholdFile } from '../../roles/metering/household-file.ts';
import { meterSources, readBrokerPassword } from '../../roles/metering/metering.ts';
import { requireServices } from '../../roles/oracle/day-ahead.ts';
import { requireRealMeter } from '../../roles/real-home.ts';
import { readAccepted } from '../../store/recovery/files.ts';

/** systemd creates these files when the service starts, and shows them to that service alone. */
const namesCredential = (...paths: (string | null | undefined)[]): boolean =>
  paths.some((path) => path?.startsWith('/run/credentials/'));

function checkBrokerFiles(metering: MeteringConfig, root: string): void {
  const { broker, passwordFile, caFile, certFile, keyFile } = metering;

  if (!namesCredential(caFile, certFile, keyFile)) readBrokerTls(metering, root);
  if (broker !== 'embedded' && passwordFile !== null && !namesCredential(passwordFile))
    readBrokerPassword(resolve(root, passwordFile));
}

function checkPriceServices({ oracle, feeds: { dayAhead } }: NodeConfig, root: string): void {
  // A home starts without its prices.
  if (oracle === null || dayAhead === undefined) return;
  if (!namesCredential(dayAhead.tokenFile, dayAhead.fallback?.tokenFile)) requireServices(dayAhead, root);
}

/** Each function throws the error with which a start would stop. `genesis` is null before an admission. */
export function listInputChecks(
  folder: DataFolder,
  config: NodeConfig,
  genesis: Genesis | null,
): (() => unknown)[] {
  const { root } = folder;
  const { metering, household } = config;

  return [
    () => readAccepted(folder.checkpoints),
    () => loadChoices(openPeersFile(folder.peers)),
    () => metering && meterSources(config, metering, null),
    () => metering && checkBrokerFiles(metering, root),
    () => checkPriceServices(config, root),
    () => household && !metering && readHouseholdFile(folder.household),
    () => genesis && requireRealMeter(config, genesis),
    () => genesis && readOwnHome(root, config, localeOf(genesis.policy)),
    () => genesis?.params.sealedOrders && readSealedFile(folder.sealed),
  ];
}
