/** Builds the audit bundle of a step's predictions from receipts and header. Used by the RPC and offline lessons. */
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { bundleText } from '../../../chain/market/prediction/bundle.ts';
import { NOBODY } from '../../../chain/protocol/accounts.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { proveReceipts, type ReceiptSubject } from '../../../chain/protocol/proof.ts';
import { type ProofFile, proofFileToText } from '../../../chain/protocol/proof-file.ts';
import {
  Prediction,
  PredictionInputs,
  type Receipts,
  SettlementLine,
} from '../../../chain/protocol/receipts.ts';
import { type Genesis, SignedHeader } from '../../../chain/protocol/types.ts';
import { proveAuthors } from './author-proofs.ts';
import { proveFinality } from './finality-proofs.ts';

/**
 * Returns the bundle text and the count of the predictions issued after a settled step; with a member, only the
 * community's and that member's. Null if the block did not settle that step. Given the main chain's `tip`, includes a
 * finality proof for a final block.
 */
export function exportPredictions(
  chain: { genesis: Genesis; genesisRoot: Uint8Array },
  block: { node: HeaderNode; receipts: Receipts; tip?: HeaderNode },
  wanted: { issuedStep: number; member: number | null },
): { text: string; predictions: number } | null {
  const { node, receipts, tip = node } = block;
  const { issuedStep, member } = wanted;

  const inputsIndex = receipts.predictionInputs.findIndex((inputs) => inputs.issuedStep === issuedStep);
  if (inputsIndex < 0) return null;

  const isWanted = (account: number) => member === null || account === NOBODY || account === member;
  const places: { subject: ReceiptSubject; index: number; encoded: Uint8Array }[] = [
    {
      subject: 'prediction-inputs',
      index: inputsIndex,
      encoded: encode(PredictionInputs, receipts.predictionInputs[inputsIndex]!),
    },
  ];
  for (const [index, prediction] of receipts.predictions.entries()) {
    if (prediction.issuedStep !== issuedStep || !isWanted(prediction.member)) continue;
    places.push({ subject: 'prediction', index, encoded: encode(Prediction, prediction) });
  }
  const predictions = places.length - 1;

  for (const [index, line] of receipts.settlements.entries()) {
    if (line.step !== issuedStep || !isWanted(line.member)) continue;
    places.push({ subject: 'settlement', index, encoded: encode(SettlementLine, line) });
  }

  const proofs = proveReceipts(node.signed.header, receipts, places);
  const finality = proveFinality(chain.genesis, node, tip);
  const file: ProofFile = {
    genesisRoot: chain.genesisRoot,
    ...proveAuthors(chain.genesis, [node]),
    headers: [encode(SignedHeader, node.signed)],
    tip: null,
    proofs: proofs.map(({ gindex, branch }, i) => ({
      subject: places[i]!.subject,
      height: node.height,
      gindex,
      encoded: places[i]!.encoded,
      branch,
    })),
    ...(typeof finality === 'string' ? {} : { finality }),
  };

  return { text: bundleText(chain.genesis, proofFileToText(file)), predictions };
}
