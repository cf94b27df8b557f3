/**
 * The tampering lesson. Modifies one stored prediction in a copy of a node's data folder and in an exported bundle;
 * both edits are detected. Then applies the same edit to a ledger that does not hash its contents.
 */
import { genesisRoot } from '../../../chain/consensus/genesis.ts';
import type { HeaderNode } from '../../../chain/consensus/header-chain.ts';
import { type BundleFailure, checkBundle } from '../../../chain/market/prediction/bundle.ts';
import { accountName, NOBODY } from '../../../chain/protocol/accounts.ts';
import { encode } from '../../../chain/protocol/codec.ts';
import { Prediction, type Receipts } from '../../../chain/protocol/receipts.ts';
import type { Genesis } from '../../../chain/protocol/types.ts';
import { exportPredictions } from '../../../daemon/store/chain/audit-bundle.ts';
import { withChainCopy } from '../../../daemon/store/chain/chain-copy.ts';
import type { ChainStore } from '../../../daemon/store/chain/chain-store.ts';
import { type PredictionFailure, verifyPredictions } from '../../../daemon/store/chain/verify-predictions.ts';
import { proofRules } from '../../../outputs/proofs/verify.ts';
import { WattmeshError } from '../../../platform/util/errors.ts';
import { brokenSeedBlock, type SeedPrediction, seedLedger } from './seed-ledger.ts';

/** The modification: one price of one prediction in a block's receipts. */
export interface Edit {
  readonly blockHeight: number;
  readonly blockHash: string;
  readonly issuedStep: number;
  /** Index in the receipts' predictions. */
  readonly index: number;
  readonly member: string;
  readonly targetStep: number;
  readonly beforeMicroEurPerKwh: number;
  readonly afterMicroEurPerKwh: number;
}

export interface TamperLesson {
  readonly edit: Edit;
  /** Whether the unmodified copy passed verification. */
  readonly soundBefore: boolean;
  /** Failures found when verifying the modified record. */
  readonly node: readonly PredictionFailure[];
  /** Failures found when verifying the modified bundle; one is enough to reject it. */
  readonly bundle: readonly BundleFailure[];
  /** The ledger without content hashes: its block count and the first block that fails its own check. */
  readonly seed: { readonly blocks: number; readonly broken: number | null; readonly shows: string };
}

interface OpenLesson {
  readonly genesis: Genesis;
  readonly store: ChainStore;
  readonly node: HeaderNode;
  readonly receipts: Receipts;
}

/** The newest block with predictions. Throws PREDICTION_NOT_FOUND. */
async function newestBlock(
  mainChainAt: (height: number) => HeaderNode | null,
  tip: number,
  store: ChainStore,
): Promise<{ node: HeaderNode; receipts: Receipts }> {
  for (let height = tip; height > 0; height--) {
    const node = mainChainAt(height)!;
    const receipts = await store.receipts(node.id);
    if (receipts !== null && receipts.predictions.length > 0) return { node, receipts };
  }
  throw new WattmeshError({
    code: 'PREDICTION_NOT_FOUND',
    message: 'no predictions yet: the chain has not settled a step',
    remedy: 'run a few steps first: wattmesh testnet run --steps 4',
  });
}

/** Edits a household's prediction if there is one, otherwise the community's. */
function chooseEdit({ node, receipts }: Pick<OpenLesson, 'node' | 'receipts'>): Edit {
  const household = receipts.predictions.findLastIndex(({ member }) => member !== NOBODY);
  const index = Math.max(0, household);
  const prediction = receipts.predictions[index]!;
  const before = prediction.pricesMicroEurPerKwh[0]!;
  return {
    blockHeight: node.height,
    blockHash: node.idHex,
    issuedStep: prediction.issuedStep,
    index,
    member: prediction.member === NOBODY ? 'the community' : accountName(prediction.member),
    targetStep: prediction.firstTargetStep,
    beforeMicroEurPerKwh: before,
    // Understate the predicted price by a tenth, and by at least 1.
    afterMicroEurPerKwh: before - Math.max(1, Math.floor(Math.abs(before) / 10)),
  };
}

function edited(prediction: Prediction, { afterMicroEurPerKwh }: Edit): Prediction {
  const [, ...others] = prediction.pricesMicroEurPerKwh;
  return { ...prediction, pricesMicroEurPerKwh: [afterMicroEurPerKwh, ...others] };
}

function editedReceipts(receipts: Receipts, edit: Edit): Receipts {
  const predictions = receipts.predictions.map((prediction, i) =>
    i === edit.index ? edited(prediction, edit) : prediction,
  );
  return { ...receipts, predictions };
}

/** Applies the edit to a bundle's text, keeping it canonical. */
export function editedBundle(text: string, prediction: Prediction, edit: Edit): string {
  return text.replace(
    encode(Prediction, prediction).toHex(),
    encode(Prediction, edited(prediction, edit)).toHex(),
  );
}

/** The same predictions, and the same edit, in a ledger that hashes no contents. */
export function seedLesson(
  predictions: readonly Prediction[],
  edit: Pick<Edit, 'index' | 'afterMicroEurPerKwh'>,
): TamperLesson['seed'] {
  const price = (microEurPerKwh: number) => (microEurPerKwh / 1_000_000).toFixed(4);
  const blocks = seedLedger(
    predictions.map(
      ({ member, issuedStep, pricesMicroEurPerKwh, confidencesBps }, id): SeedPrediction => ({
        id,
        meterId: `household_${member}`,
        price: price(pricesMicroEurPerKwh[0]!),
        confidence: confidencesBps[0]! / 100,
        timestamp: new Date(Date.UTC(2026, 0, 1) + issuedStep * 3_600_000).toISOString(),
      }),
    ),
  );
  const changed = blocks.map((block, i) =>
    i === edit.index
      ? {
          ...block,
          transactions: block.transactions.map((transaction) => ({
            ...transaction,
            price: price(edit.afterMicroEurPerKwh),
          })),
        }
      : block,
  );
  return {
    blocks: changed.length,
    broken: brokenSeedBlock(changed),
    shows: changed[edit.index]!.transactions[0]!.price,
  };
}

/** Runs the lesson on an open store, which it modifies. */
async function teach({ genesis, store, node, receipts }: OpenLesson): Promise<TamperLesson> {
  const edit = chooseEdit({ node, receipts });
  const prediction = receipts.predictions[edit.index]!;
  const before = await verifyPredictions(genesis, store, node);
  const bundle = exportPredictions(
    { genesis, genesisRoot: genesisRoot(genesis) },
    { node, receipts },
    { issuedStep: edit.issuedStep, member: null },
  )!.text;
  // Use the node's own write path, so that the record's checksum is valid and does not reveal the edit.
  await store.rewrite({ height: node.height, id: node.id, receipts: editedReceipts(receipts, edit) });
  const after = await verifyPredictions(genesis, store, node);
  const rules = proofRules();
  return {
    edit,
    soundBefore: before?.failures.length === 0 && checkBundle(bundle, rules).ok,
    node: after?.failures ?? [],
    bundle: checkBundle(editedBundle(bundle, prediction, edit), rules).failures,
    seed: seedLesson(receipts.predictions, edit),
  };
}

/**
 * Runs the lesson on a copy of a stopped node's chain; the data folder is not modified. Throws GENESIS_MISSING,
 * PREDICTION_NOT_FOUND and store errors.
 */
export async function tamperLesson(dataDir: string): Promise<TamperLesson> {
  return withChainCopy(dataDir, async ({ core: { chain }, store }, { genesis }) => {
    const found = await newestBlock((height) => chain.mainChainAt(height), chain.tip().height, store);
    return teach({ genesis, store, ...found });
  });
}
