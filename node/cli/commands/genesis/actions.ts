/** Runs the founding commands and prints their results. */

import { accountName } from '../../../chain/protocol/accounts.ts';
import { MIN_MINERS } from '../../../chain/protocol/authorities.ts';
import { type AcceptOptions, acceptFounding } from '../../../daemon/setup/founding/accept.ts';
import { type BuildOptions, buildFounding } from '../../../daemon/setup/founding/build.ts';
import { createRequest } from '../../../daemon/setup/founding/request.ts';
import { findFolderPassword } from '../../../daemon/setup/keys/keys-file.ts';
import { listModelWarnings } from '../../../inputs/community/file/member-rows.ts';
import { readCommunityFile } from '../../../inputs/community/file/read.ts';
import { unusedKeyWarnings } from '../../../inputs/community/file/unused-keys.ts';
import { dataFolder } from '../../../inputs/config/data-folder.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { isPrivateAddress } from '../../../platform/p2p/addresses/private-address.ts';
import { shellWord } from '../../../platform/util/shell-word.ts';
import type { FolderArguments } from '../../options.ts';
import { printNote, printResult, printWarning } from '../../output.ts';
import { resolveDataDir } from '../../paths.ts';
import { homeText, summaryLines, summaryOf } from './summary.ts';

interface RequestArgs extends FolderArguments {
  community: string;
  member: string;
  address: string | undefined;
  mining: boolean;
  out: string | undefined;
  passwordFile: string | undefined;
}

function printFileWarnings(community: string): void {
  const { file, rowNotes } = readCommunityFile(community);
  for (const warning of [...listModelWarnings(rowNotes), ...unusedKeyWarnings(file, 'founding')])
    printWarning(warning);
  const homes = file.members.length;
  if (homes >= MIN_MINERS) return;
  printWarning(
    `${community} has ${homes} home(s), but founding a chain takes ${MIN_MINERS} that mine. Two to nine homes bill from their meter files, without keys or nodes:`,
  );
  printNote(`  wattmesh billing close --community ${shellWord(community)} --month YYYY-MM`);
  printNote('A chain that is founded later continues those balances and invoice numbers.');
}

export async function request(args: RequestArgs): Promise<void> {
  printFileWarnings(args.community);
  const dataDir = resolveDataDir(args.dataDir);
  const result = await createRequest({
    community: args.community,
    member: args.member,
    address: args.address ?? null,
    mines: args.mining,
    dataDir,
    out: args.out ?? null,
    password: () => findFolderPassword(dataFolder(dataDir), args.passwordFile),
  });
  if (result.address !== null && isPrivateAddress(result.address)) {
    printWarning(
      `${result.address} is private: only members in the same network can dial it. For other homes, give the router's public address or name, and forward the port.`,
    );
  }

  printResult(args.json, result, () => [
    ...fieldLines([
      ['community', `${result.terms.name} (terms ${result.termsHash.slice(0, 16)})`],
      ['member', result.name],
      ['home', homeText(result.home)],
      ['address', result.address ?? 'none: this node only dials out'],
      ['secret keys', `${result.keysFile} (never send this file)`],
    ]),
    '',
    `Send ${result.request} to the founder who runs "wattmesh genesis build". When the founding file arrives:`,
    '  wattmesh genesis accept founding.json',
  ]);
}

export function build(args: BuildOptions & { json: boolean }): void {
  const nowMs = Date.now();
  const { founding, register, absent } = buildFounding(args, nowMs);
  const summary = summaryOf(founding, nowMs);
  if (absent.length > 0)
    summary.warnings.push(
      `no request from ${absent.join(', ')}: they are left out. Add them with --without-node NAME, or let them join later`,
    );
  printResult(args.json, { ...summary, file: args.out, register }, () => [
    ...summaryLines(founding, summary),
    '',
    `Wrote ${args.out} and ${register}. Both contain names.`,
    `Send ${args.out} to the founders only, for "wattmesh genesis accept", and the hash by another channel.`,
  ]);
}

export function accept(args: Omit<AcceptOptions, 'dataDir'> & FolderArguments): void {
  const dataDir = resolveDataDir(args.dataDir);
  const { founding, member, outcome } = acceptFounding({ ...args, dataDir });
  const summary = summaryOf(founding, Date.now());
  const id = accountName(member);
  const next = [
    `${outcome === 'accepted' ? 'Accepted' : 'Already accepted'} in ${dataDir}.`,
    args.hash === undefined
      ? 'Compare the hash with the other founders. If it matches:'
      : 'The hash matches. Next:',
    '  wattmesh start',
    'Connect your meter before billing starts (docs/guides/meters.md).',
  ];
  printResult(args.json, { ...summary, dataDir, member: id, outcome }, () => [
    ...summaryLines(founding, summary),
    '',
    `You are ${id}, ${founding.requests[member]!.name}.`,
    ...(outcome === 'preview' ? ['Nothing was written.'] : next),
  ]);
}
