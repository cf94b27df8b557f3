/** Verifies a bundle file for `wattmesh audit verify` and formats its failures. */

import {
  type BundleFailure,
  type CheckedBundle,
  checkBundle,
} from '../../../chain/market/prediction/bundle.ts';
import { accountName, NOBODY } from '../../../chain/protocol/accounts.ts';
import { finalityLines } from '../../../outputs/proofs/finality-notes.ts';
import { proofRules } from '../../../outputs/proofs/verify.ts';
import { fieldLines } from '../../../outputs/reports/terminal/table.ts';
import { equalBytes } from '../../../platform/util/bytes.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { genesisRootFrom, readText } from '../../document-files.ts';
import { printResult } from '../../output.ts';

interface ShownFailure extends Pick<BundleFailure, 'check' | 'receipt' | 'field' | 'byte' | 'message'> {
  readonly member: string | null;
  readonly blockHeight?: number;
  readonly where?: string;
}

/** Formats a failure: location, message and the check that failed. */
export function failureLines(failure: ShownFailure): string[] {
  const { check, receipt, member, field, byte, message, blockHeight, where } = failure;
  const place = [
    ...(blockHeight === undefined ? [] : [`block ${blockHeight}`]),
    ...(where === undefined ? [] : [where]),
    ...(receipt === null ? [] : [`receipt ${receipt}`]),
    ...(member === null ? [] : [member === 'nobody' ? 'the community' : member]),
    ...(field === null ? [] : [`field ${field}`]),
    ...(byte === null ? [] : [`byte ${byte}`]),
  ];
  return [`${place.join(', ')}:`, `  ${message} (check: ${check})`];
}

export function nameMember(member: number | null): string | null {
  if (member === null) return null;
  return member === NOBODY ? 'nobody' : accountName(member);
}

const shown = ({ member, ...failure }: BundleFailure): ShownFailure => ({
  ...failure,
  member: nameMember(member),
});

/** Converts a bundle's verification result to a JSON value. */
export function bundleJson(checked: CheckedBundle) {
  const { genesisRoot, failures, finality, ...rest } = checked;
  return {
    ...rest,
    genesisRoot: genesisRoot === null ? null : genesisRoot.toHex(),
    final: finality?.final ?? false,
    vouchedBy: finality?.vouchedBy ?? [],
    untrustedCheckpoints: finality?.untrustedCheckpoints.map((bytes) => bytes.toHex()) ?? [],
    ...(finality?.unprovenQuorum && { unprovenQuorum: finality.unprovenQuorum }),
    failures: failures.map(shown),
  };
}

export function bundleLines(checked: CheckedBundle): string[] {
  return [
    ...fieldLines([
      ['steps', checked.steps.length === 0 ? '-' : checked.steps.join(', ')],
      ['blocks', checked.heights.length === 0 ? '-' : checked.heights.join(', ')],
      ['predictions', `${checked.predictions} proven and recomputed from their inputs`],
      ['genesis root', checked.genesisRoot === null ? '-' : checked.genesisRoot.toHex()],
      ['result', checked.ok ? 'valid' : 'INVALID: does not match the chain'],
    ]),
    ...(checked.ok && checked.finality !== null ? finalityLines(checked.finality) : []),
    ...checked.failures.flatMap((failure) => failureLines(shown(failure))),
  ];
}

/** Fails a sound bundle that belongs to another community than the trusted one. */
function checkCommunity(checked: CheckedBundle, trusted: Uint8Array | null): CheckedBundle {
  const { ok, genesisRoot } = checked;
  if (!ok || trusted === null || genesisRoot === null || equalBytes(trusted, genesisRoot)) return checked;

  const failure: BundleFailure = {
    check: 'genesis',
    where: 'genesis',
    message: `root ${genesisRoot.toHex()} belongs to another community`,
    receipt: null,
    member: null,
    field: null,
    byte: null,
    expected: trusted.toHex(),
    found: genesisRoot.toHex(),
  };
  return { ...checked, ok: false, finality: null, failures: [failure] };
}

/** Verifies a file offline. Throws AUDIT_INVALID, FILE_NOT_FOUND, USAGE. */
export async function verifyBundleFile(
  path: string,
  genesis: string | undefined,
  json: boolean,
  checkpoints?: readonly string[],
): Promise<void> {
  const trusted = genesis === undefined ? null : genesisRootFrom(genesis);
  const checked = checkCommunity(checkBundle(readText(path), proofRules(checkpoints)), trusted);
  printResult(json, bundleJson(checked), () => bundleLines(checked));

  const [first] = checked.failures;
  if (first === undefined) return;
  throw new WattmeshError({
    code: 'AUDIT_INVALID',
    message: `${first.where} ${first.message}`,
    remedy: 'do not rely on this file; export it again from a node that you trust',
  });
}
