/**
 * A prediction bundle, verifiable without a node: the genesis, plus proofs that link a step's inputs, predictions and
 * settlement lines to signed headers. Its text is canonical, so any changed byte is detected.
 */

import { equalBytes, fromHex } from '../../../platform/util/bytes.ts';
import { decode, encode } from '../../protocol/codec.ts';
import { placeAt } from '../../protocol/proof.ts';
import {
  checkProofText,
  type ProofRules,
  type ProvenFact,
  type ProvenFile,
} from '../../protocol/proof-check.ts';
import { type ProofFile, proofFileFromText } from '../../protocol/proof-file.ts';
import {
  FACTOR_NAMES,
  type FactorName,
  Prediction,
  PredictionInputs,
  SettlementLine,
} from '../../protocol/receipts.ts';
import { Genesis, type Genesis as GenesisValue } from '../../protocol/types.ts';
import { checkPredictions, type PredictionDifference } from './verify.ts';

export const BUNDLE_FORMAT = 'wattmesh-audit/1';

/** A verification failure and its location in the bundle. */
export interface BundleFailure {
  /** `recomputed`, or the name of a proof file check. */
  readonly check: string;
  /** Such as `proofs[4]`. */
  readonly where: string;
  readonly message: string;
  /** For an altered prediction, like the fields below: its receipt, such as `predictions[4]`. */
  readonly receipt: string | null;
  readonly member: number | null;
  readonly field: string | null;
  /** First differing byte of the encoded receipt. */
  readonly byte: number | null;
  readonly expected: string | null;
  readonly found: string | null;
}

export interface CheckedBundle {
  readonly ok: boolean;
  readonly genesisRoot: Uint8Array | null;
  readonly steps: readonly number[];
  readonly heights: readonly number[];
  /** Number of predictions proven and recomputed. */
  readonly predictions: number;
  /** Null if the proofs fail. */
  readonly finality: ProvenFile | null;
  readonly failures: readonly BundleFailure[];
}

/** The canonical text of a bundle that wraps the given proof file text. */
export function bundleText(genesis: GenesisValue, proofText: string): string {
  const value = {
    format: BUNDLE_FORMAT,
    genesis: encode(Genesis, genesis).toHex(),
    proofs: JSON.parse(proofText) as unknown,
  };
  return `${JSON.stringify(value, null, 2)}\n`;
}

const nothing = { receipt: null, member: null, field: null, byte: null, expected: null, found: null };

function failed(failures: BundleFailure[]): CheckedBundle {
  return { ok: false, genesisRoot: null, steps: [], heights: [], predictions: 0, finality: null, failures };
}

function readBundle(text: string): { genesis: GenesisValue; proofText: string } | BundleFailure {
  const wrong = (where: string, message: string): BundleFailure => ({
    check: 'format',
    where,
    message,
    ...nothing,
  });

  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return wrong('file', `is not JSON: ${(error as Error).message}`);
  }
  if (typeof value !== 'object' || value === null) return wrong('file', 'is not an object');

  const { format, genesis: hex, proofs } = value as Record<string, unknown>;
  if (format !== BUNDLE_FORMAT) return wrong('format', `is not "${BUNDLE_FORMAT}"`);

  const bytes = typeof hex === 'string' ? fromHex(hex) : null;
  const genesis = bytes === null ? null : decode(Genesis, bytes);
  if (genesis === null) return wrong('genesis', 'is not a valid genesis');
  return { genesis, proofText: `${JSON.stringify(proofs, null, 2)}\n` };
}

/** First byte in which two encodings differ. */
export function firstDifference(a: Uint8Array, b: Uint8Array): number {
  let at = 0;
  while (at < a.length && at < b.length && a[at] === b[at]) at++;
  return at;
}

/** The file's claims, proven or not; the inputs next to an altered prediction give its expected value. */
interface Claims {
  inputs: PredictionInputs[];
  predictions: { value: Prediction; where: string; index: number; bytes: Uint8Array }[];
  importWh: Map<string, number>;
}

function readClaims(file: ProofFile): Claims {
  const claims: Claims = { inputs: [], predictions: [], importWh: new Map() };
  for (const [i, { subject, encoded, gindex }] of file.proofs.entries()) {
    if (subject === 'prediction-inputs') {
      const value = decode(PredictionInputs, encoded);
      if (value !== null) claims.inputs.push(value);
    } else if (subject === 'prediction') {
      const value = decode(Prediction, encoded);
      const index = placeAt(gindex)?.index ?? i;
      if (value !== null) claims.predictions.push({ value, where: `proofs[${i}]`, index, bytes: encoded });
    } else if (subject === 'settlement') {
      const value = decode(SettlementLine, encoded);
      if (value !== null) claims.importWh.set(`${value.step}/${value.member}`, value.importWh);
    }
  }

  return claims;
}

/** Failures for predictions that do not follow from the inputs in the same file. */
function findDifferences(genesis: GenesisValue, claims: Claims): BundleFailure[] {
  return claims.predictions.flatMap(({ value, where, index, bytes }) => {
    // If the step number was altered, the inputs are still found by their root.
    const inputs = claims.inputs.find(
      (one) =>
        one.issuedStep === value.issuedStep ||
        equalBytes(PredictionInputs.hashTreeRoot(one), value.inputsRoot),
    );
    const receipt = `predictions[${index}]`;
    if (inputs === undefined) {
      const message = `lacks the inputs of step ${value.issuedStep}`;
      return [{ check: 'recomputed', where, message, ...nothing, receipt, member: value.member }];
    }

    const importWh = new Map<number, number>();
    const settledWh = claims.importWh.get(`${inputs.issuedStep}/${value.member}`);
    if (settledWh !== undefined) importWh.set(value.member, settledWh);

    const [first] = checkPredictions(genesis, { inputs, predictions: [value], importWh });
    if (first === undefined) return [];
    return [describeDifference({ where, receipt, bytes, value }, first)];
  });
}

function describeDifference(
  of: { where: string; receipt: string; bytes: Uint8Array; value: Prediction },
  { member, field, expected, found }: PredictionDifference,
): BundleFailure {
  const byte = findChangedByte(of.value, { field, expected });
  return {
    check: 'recomputed',
    where: of.where,
    message: `${field} is ${found}, expected ${expected} from the inputs`,
    receipt: of.receipt,
    member,
    field,
    byte,
    expected: String(expected),
    found: String(found),
  };
}

/** First byte of the encoding that a differing field changes; null if the field is not a single number. */
export function findChangedByte(
  value: Prediction,
  { field, expected }: Pick<PredictionDifference, 'field' | 'expected'>,
): number | null {
  if (typeof expected !== 'number') return null;

  const [, name, place] = /^(\w+)(?:\[(\w+)\])?$/.exec(field) ?? [];
  const changed = structuredClone(value) as unknown as Record<string, number | number[]>;
  const target = changed[name ?? ''];
  if (Array.isArray(target)) target[parsePlace(name!, place!)] = expected;
  else changed[name!] = expected;

  try {
    const bytes = encode(Prediction, changed as unknown as Prediction);
    return firstDifference(bytes, encode(Prediction, value));
  } catch {
    return null;
  }
}

function parsePlace(list: string, place: string): number {
  return list === 'factorsBps' && !/^\d/.test(place)
    ? FACTOR_NAMES.indexOf(place as FactorName)
    : Number(place);
}

/**
 * Verifies a bundle from its text alone; never throws on untrusted input. Valid means that every header is signed and
 * has proof of work, every proof leads to a header, and every prediction follows from its inputs. The caller must
 * compare the genesis root with the one it trusts.
 */
export function checkBundle(text: string, rules: ProofRules): CheckedBundle {
  const read = readBundle(text);
  if ('check' in read) return failed([read]);

  const { genesis, proofText } = read;
  const file = proofFileFromText(proofText);
  if ('ok' in file) {
    const { check, where, message } = file;
    return failed([{ check, where: `proofs.${where}`, message, ...nothing }]);
  }

  const claims = readClaims(file);
  const changed = findDifferences(genesis, claims);
  const genesisRoot = Genesis.hashTreeRoot(genesis);

  const proven = checkProofText(proofText, rules);
  if (!proven.ok) {
    const { check, where, message } = proven;
    const known = changed.find((difference) => difference.where === where);
    const broken: BundleFailure = { ...(known ?? nothing), check, where: `proofs.${where}`, message };
    return failed([
      known === undefined ? broken : { ...known, check, message: `${message}: ${known.message}` },
    ]);
  }

  if (!equalBytes(genesisRoot, proven.genesisRoot)) {
    return failed([
      { check: 'genesis', where: 'genesis', message: 'does not match the genesis root', ...nothing },
    ]);
  }

  const canonical = bundleText(genesis, proofText);
  if (text !== canonical) {
    let at = 0;
    while (at < text.length && text[at] === canonical[at]) at++;
    const message = 'differs from the canonical text';
    return failed([{ check: 'text', where: `character ${at}`, message, ...nothing }]);
  }

  return {
    ok: changed.length === 0,
    genesisRoot,
    steps: claims.inputs.map(({ issuedStep }) => issuedStep),
    heights: proven.headers.map(({ height }) => height),
    predictions: proven.facts.filter((fact: ProvenFact) => fact.subject === 'prediction').length,
    finality: proven,
    failures: changed,
  };
}
