/** Collects the founders' requests into the founding file. */

import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { MIN_REPORTS } from '../../../chain/market/observations.ts';
import { MAX_ORACLES, MAX_REGULATORS } from '../../../chain/protocol/authority-types.ts';
import { MAX_SIGNATURES, PROTOCOL_VERSION } from '../../../chain/protocol/types.ts';
import { readChainCommunityFile } from '../../../inputs/community/file/read.ts';
import type { CommunityFile } from '../../../inputs/community/file/schema.ts';
import { createFiles } from '../../../platform/files/atomic-write.ts';
import { makeFolders } from '../../../platform/files/stand-in.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { usageError } from '../../../platform/util/usage-error.ts';
import { writeOutput } from '../as-owner.ts';
import {
  documentText,
  type FoundingFile,
  FoundingRequest,
  isSame,
  memberNames,
  type Plan,
  readDocument,
  Terms,
} from './documents.ts';
import { checkRequests, deriveFounding, type LabelledRequest, requireAgreement } from './genesis.ts';
import { planMemberRoom } from './parameters.ts';
import { registerFiles } from './register.ts';
import { founderHome, indexOfName, requireNewOutput } from './request.ts';
import { type ScheduleOptions, scheduleOf } from './schedule.ts';

export interface BuildOptions extends ScheduleOptions {
  community: string;
  /** Files, or folders of `.json` files. */
  requests: readonly string[];
  regulator?: readonly string[] | undefined;
  threshold?: number | undefined;
  oracle?: readonly string[] | undefined;
  /** Members of the community file that join without a request. */
  withoutNode?: readonly string[] | undefined;
  out: string;
}

function requestPaths(path: string): string[] {
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return [path];
  const names = readdirSync(path).filter((name) => /^[^.].*\.json$/i.test(name));
  return names.sort().map((name) => join(path, name));
}

/** The requests in the order of the community file, each for the home described there. */
function sortByFile(file: CommunityFile, all: readonly LabelledRequest[]): FoundingRequest[] {
  const placed = all.map(({ label, request }) => {
    const index = indexOfName(file.members, request.name);
    if (index < 0) {
      throw new WattmeshError({
        code: 'FOUNDING_TERMS',
        message: `${label} is from "${request.name}", who is not in the community file`,
        remedy: 'add the member to the file, or leave out the request',
      });
    }

    // The protocol 6 release signed the same default credit limit in every currency.
    if (!isSame(request.home, founderHome(file, index, 6)))
      requireAgreement(label, request.home, founderHome(file, index));
    return { index, request };
  });

  return placed.sort((a, b) => a.index - b.index).map(({ request }) => request);
}

function resolveHolders(
  requests: readonly FoundingRequest[],
  option: string,
  names: readonly string[],
  [least, most]: [number, number],
): number[] {
  const members = names.map((name) => indexOfName(requests, name));
  if (members.includes(-1)) {
    throw usageError(
      `${option}: there is no request from "${names[members.indexOf(-1)]}"`,
      `repeat ${option} NAME with any of: ${requests.map(({ name }) => name).join(', ')}`,
    );
  }

  if (new Set(members).size === members.length && members.length >= least && members.length <= most)
    return members;
  throw usageError(
    `${option} needs ${least} to ${most} different founders`,
    `repeat ${option} NAME once for each`,
  );
}

function assignRoles(requests: readonly FoundingRequest[], { regulator, oracle, threshold }: BuildOptions) {
  const regulators = regulator
    ? resolveHolders(requests, '--regulator', regulator, [1, MAX_REGULATORS])
    : [0, 1, 2];
  const oracles = oracle
    ? resolveHolders(requests, '--oracle', oracle, [MIN_REPORTS, MAX_ORACLES])
    : [3, 4, 5];

  const most = Math.min(regulators.length, MAX_SIGNATURES);
  const regulatorThreshold = threshold ?? Math.min(most, Math.floor(regulators.length / 2) + 1);
  if (!Number.isInteger(regulatorThreshold) || regulatorThreshold < 1 || regulatorThreshold > most) {
    throw usageError(
      `invalid --threshold ${threshold} for ${regulators.length} regulator keys`,
      `use 1 to ${most}`,
    );
  }

  return { regulators, regulatorThreshold, oracles };
}

/** In the order of the community file. Empty if there are none, so that earlier releases can accept the file. */
function listWithoutNode(
  file: CommunityFile,
  absent: readonly string[],
  given: readonly string[] = [],
): Pick<Plan, 'withoutNode'> {
  const wanted = given.map((name) => name.normalize());
  const unknown = wanted.find((name) => !absent.some((other) => other.normalize() === name));
  if (unknown !== undefined) {
    throw usageError(
      `--without-node: "${unknown}" has sent a request or is not in the community file`,
      `name members without a request: ${absent.join(', ') || 'there are none'}`,
    );
  }

  const withoutNode = file.members.flatMap(({ name }, index) =>
    wanted.includes(name.normalize()) ? [{ name, home: founderHome(file, index) }] : [],
  );
  return withoutNode.length === 0 ? {} : { withoutNode };
}

/** Writes the founding file and the register, or nothing. `absent`: members of the file that are left out. */
export function buildFounding(options: BuildOptions, nowMs: number) {
  const { out, sealedOrders } = options;
  const { file } = readChainCommunityFile(options.community);
  const all = options.requests
    .flatMap(requestPaths)
    .map((label) => ({ label, request: readDocument(label, FoundingRequest) }));

  const received = all.map(({ request }) => request);
  const absent = file.members.map(({ name }) => name).filter((name) => indexOfName(received, name) < 0);
  checkRequests(all, Terms.parse(file), absent);

  const requests = sortByFile(file, all);
  const plan = {
    ...scheduleOf(options, file, nowMs),
    sealedOrders,
    ...assignRoles(requests, options),
    ...listWithoutNode(file, absent, options.withoutNode),
    ...planMemberRoom(file.members.length),
    protocol: PROTOCOL_VERSION,
  };

  const members = memberNames(requests, plan);
  const founding = deriveFounding(requests, plan);
  const { genesisHash } = founding;
  const document: FoundingFile = { format: 'wattmesh-founding', version: 1, genesisHash, plan, requests };

  const register = join(dirname(out), 'register.csv');
  requireNewOutput(out);
  const files = [{ path: out, text: documentText(document) }, ...registerFiles(register, members)];
  writeOutput(out, () => {
    makeFolders(dirname(out));
    createFiles(files);
  });

  return { founding, register, absent: absent.filter((name) => indexOfName(members, name) < 0) };
}
