/** State roots of the reference model, from plain values. Roots of unchanged parts are cached by object. */
import { ContainerType, ListCompositeType, type ValueOf, VectorCompositeType } from '@chainsafe/ssz';
import { MAX_PRICE_ROWS } from '../../../chain/protocol/prediction-params.ts';
import { Uint32 } from '../../../chain/protocol/ssz-basic.ts';
import {
  Account,
  MarketScalars,
  type PredictionState,
  PriceRow,
  State,
  StateExtension,
  StepBook,
} from '../../../chain/protocol/state.ts';
import { Bytes32, MAX_MEMBERS, STEP_RING } from '../../../chain/protocol/types.ts';
import type {
  ReferenceAccount,
  ReferenceBook,
  ReferenceExtension,
  ReferenceRow,
  ReferenceState,
} from './state.ts';

const { fields } = State;

/** The state's shape with every field replaced by its root; it has the same root as the state. */
const FieldRoots = new ContainerType({
  genesisRoot: Bytes32,
  market: Bytes32,
  members: Bytes32,
  accounts: Bytes32,
  reservedNanoEur: Bytes32,
  systemBalances: Bytes32,
  steps: Bytes32,
  usageWh: Bytes32,
  miners: Bytes32,
  policy: Bytes32,
  registrations: Bytes32,
  pendingPolicies: Bytes32,
  pendingChanges: Bytes32,
  prediction: Bytes32,
  offences: Bytes32,
  // In version 5 this leaf is zero padding.
  extension: Bytes32,
});
const AccountRoots = new ListCompositeType(Bytes32, MAX_MEMBERS);
const RowRoots = new ListCompositeType(Bytes32, MAX_PRICE_ROWS);
const PredictionRoots = new ContainerType({
  rows: Bytes32,
  firstTargetsPlus1: Bytes32,
  pricesMicroEurPerKwh: Bytes32,
  errorsBps: Bytes32,
  referenceFromPlus1: Uint32,
  referencesMicroEurPerKwh: Bytes32,
});
const BookRoots = new VectorCompositeType(Bytes32, STEP_RING);

function accountValue(account: ReferenceAccount): ValueOf<typeof Account> {
  return {
    creditNanoEur: account.creditNanoEur,
    debitNanoEur: account.debitNanoEur,
    p2pSteps: account.p2pSteps,
    gridSteps: account.gridSteps,
    bonusBps: Number(account.bonusBps),
    penaltyBps: Number(account.penaltyBps),
    brokenSteps: account.brokenSteps,
    importRegisterWh: Number(account.importRegisterWh),
    exportRegisterWh: Number(account.exportRegisterWh),
    substitutedWh: Number(account.substitutedWh),
    nextMeteredStep: account.nextMeteredStep,
    worstBuyMicroEurPerKwh: Number(account.worstBuyMicroEurPerKwh),
    worstSellMicroEurPerKwh: Number(account.worstSellMicroEurPerKwh),
    worstRefundMicroEurPerKwh: Number(account.worstRefundMicroEurPerKwh),
    ownFactorBps: Number(account.ownFactorBps),
    ownErrorBps: Number(account.ownErrorBps),
  };
}

function bookValue(book: ReferenceBook): ValueOf<typeof StepBook> {
  return {
    step: book.step,
    trades: book.trades,
    wholesaleMicroEurPerKwh: Number(book.wholesaleMicroEurPerKwh),
    observedMicroEurPerKwh: Number(book.observedMicroEurPerKwh),
    temperatureCentiC: Number(book.temperatureCentiC),
    orders: book.orders.map((order) => ({
      account: order.account,
      sequence: order.sequence,
      side: order.side,
      energyWh: Number(order.energyWh),
      limitMicroEurPerKwh: Number(order.limitMicroEurPerKwh),
    })),
    observations: book.observations.map((report) => ({
      oracle: report.oracle,
      temperatureCentiC: Number(report.temperatureCentiC),
      wholesaleMicroEurPerKwh: Number(report.wholesaleMicroEurPerKwh),
    })),
    readings: book.readings.map((reading) => ({
      account: reading.account,
      importRegisterWh: Number(reading.importRegisterWh),
      exportRegisterWh: Number(reading.exportRegisterWh),
    })),
    positions: book.positions.map((position) => ({
      account: position.account,
      boughtWh: Number(position.boughtWh),
      soldWh: Number(position.soldWh),
      paidNanoEur: position.paidNanoEur > 0n ? position.paidNanoEur : 0n,
      returnedNanoEur: position.paidNanoEur < 0n ? -position.paidNanoEur : 0n,
    })),
    contracts: book.contracts.map((contract) => ({
      seller: contract.seller,
      sequence: contract.sequence,
      buyer: contract.buyer,
      buyerSequence: contract.buyerSequence,
      energyWh: Number(contract.energyWh),
      priceMicroEurPerKwh: Number(contract.priceMicroEurPerKwh),
      feeMicroEurPerKwh: Number(contract.feeMicroEurPerKwh),
    })),
    sealed: book.sealed.map((sealed) => ({ ...sealed })),
    revealAuthors: [...book.revealAuthors],
  };
}

function marketValue(state: ReferenceState): ValueOf<typeof MarketScalars> {
  return {
    nextToClear: state.nextToClear,
    nextToSettle: state.nextToSettle,
    wholesaleMicroEurPerKwh: Number(state.wholesaleMicroEurPerKwh),
    wholesaleStepPlus1: state.wholesaleStepPlus1,
    temperatureCentiC: Number(state.temperatureCentiC),
    temperatureStepPlus1: state.temperatureStepPlus1,
    adminSequence: state.adminSequence,
    feederImportRegisterWh: Number(state.feederImportRegisterWh),
    feederExportRegisterWh: Number(state.feederExportRegisterWh),
    feederNextStep: state.feederNextStep,
  };
}

const EMPTY_PREDICTION = fields.prediction.defaultValue();

function rowValue(row: ReferenceRow): ValueOf<typeof PriceRow> {
  return {
    stepPlus1: row.step + 1,
    observedMicroEurPerKwh: Number(row.observedMicroEurPerKwh),
    temperatureCentiC: Number(row.temperatureCentiC),
    priceMicroEurPerKwh: Number(row.priceMicroEurPerKwh),
    shareBps: Number(row.shareBps),
    demandWh: Number(row.demandWh),
  };
}

/** The first target plus 1, and the prices, of every slot. */
function forecastsValue(forecasts: ReferenceState['forecasts']) {
  const firstTargetsPlus1 = [...EMPTY_PREDICTION.firstTargetsPlus1];
  const pricesMicroEurPerKwh = [...EMPTY_PREDICTION.pricesMicroEurPerKwh];
  for (const [slot, forecast] of forecasts.entries()) {
    if (forecast === null) continue;
    firstTargetsPlus1[slot] = forecast.first + 1;
    for (const [i, price] of forecast.prices.entries()) pricesMicroEurPerKwh[slot * 24 + i] = Number(price);
  }
  return { firstTargetsPlus1, pricesMicroEurPerKwh };
}

function predictionValue(state: ReferenceState): ValueOf<typeof PredictionState> {
  const { referenceForecast } = state;
  return {
    rows: state.priceRows.map((row) => (row === null ? PriceRow.defaultValue() : rowValue(row))),
    ...forecastsValue(state.forecasts),
    errorsBps: state.priceErrorsBps.map(Number),
    referenceFromPlus1: referenceForecast === null ? 0 : referenceForecast.first + 1,
    referencesMicroEurPerKwh:
      referenceForecast?.prices.map(Number) ?? EMPTY_PREDICTION.referencesMicroEurPerKwh,
  };
}

function extensionValue(extension: ReferenceExtension): ValueOf<typeof StateExtension> {
  return {
    schedule: { activated: [...extension.activated], pending: [...extension.pending] },
    authorities: extension.authorities ?? { regulatorThreshold: 0, regulators: [], oracles: [] },
    clearedSteps: [...extension.clearedSteps],
    postings: extension.postings,
    meters: [...extension.meters],
    nextOwnSteps: [...extension.nextOwnSteps],
    ...(extension.incentives && { incentives: extension.incentives }),
    savings: extension.savingsNanoEur.map((saving) => ({
      creditNanoEur: saving > 0n ? saving : 0n,
      debitNanoEur: saving < 0n ? -saving : 0n,
    })),
  };
}

/** The plain value of the SSZ type `State`. */
export function stateValue(state: ReferenceState): ValueOf<typeof State> {
  return {
    genesisRoot: state.genesisRoot,
    market: marketValue(state),
    members: [...state.members],
    accounts: state.accounts.map(accountValue),
    reservedNanoEur: [...state.reservedNanoEur],
    systemBalances: state.systemBalances.map((purse) => ({ ...purse })),
    steps: state.books.map(bookValue),
    usageWh: state.usageWh.map(Number),
    miners: [...state.miners],
    policy: state.policy,
    registrations: [...state.registrations],
    pendingPolicies: [...state.pendingPolicies],
    pendingChanges: [...state.pendingChanges],
    prediction: predictionValue(state),
    offences: [...state.offences],
    ...(state.extension === null ? {} : { extension: extensionValue(state.extension) }),
  };
}

/** Memoises the root of an immutable object. */
function remembered<V extends object>(compute: (value: V) => Uint8Array): (value: V) => Uint8Array {
  const known = new WeakMap<V, Uint8Array>();
  return (value) => {
    const found = known.get(value) ?? compute(value);
    known.set(value, found);
    return found;
  };
}

const accountRoot = remembered((account: ReferenceAccount) => Account.hashTreeRoot(accountValue(account)));
const bookRoot = remembered((book: ReferenceBook) => StepBook.hashTreeRoot(bookValue(book)));
const membersRoot = remembered((members: ReferenceState['members']) =>
  fields.members.hashTreeRoot([...members]),
);
const minersRoot = remembered((miners: ReferenceState['miners']) => fields.miners.hashTreeRoot([...miners]));
const policyRoot = remembered((policy: ReferenceState['policy']) => fields.policy.hashTreeRoot(policy));
const registrationsRoot = remembered((waiting: ReferenceState['registrations']) =>
  fields.registrations.hashTreeRoot([...waiting]),
);
const pendingPoliciesRoot = remembered((waiting: ReferenceState['pendingPolicies']) =>
  fields.pendingPolicies.hashTreeRoot([...waiting]),
);
const pendingChangesRoot = remembered((waiting: ReferenceState['pendingChanges']) =>
  fields.pendingChanges.hashTreeRoot([...waiting]),
);
const offencesRoot = remembered((offences: ReferenceState['offences']) =>
  fields.offences.hashTreeRoot([...offences]),
);
const extensionRoot = remembered((extension: ReferenceExtension) =>
  StateExtension.hashTreeRoot(extensionValue(extension)),
);
const usageRoot = remembered((usageWh: ReferenceState['usageWh']) =>
  fields.usageWh.hashTreeRoot(usageWh.map(Number)),
);
const reservedRoot = remembered((reserved: ReferenceState['reservedNanoEur']) =>
  fields.reservedNanoEur.hashTreeRoot([...reserved]),
);
const accountsRoot = remembered((accounts: ReferenceState['accounts']) =>
  AccountRoots.hashTreeRoot(accounts.map(accountRoot)),
);
const booksRoot = remembered((books: ReferenceState['books']) => BookRoots.hashTreeRoot(books.map(bookRoot)));

const rowRoot = remembered((row: ReferenceRow) => PriceRow.hashTreeRoot(rowValue(row)));
const noRowRoot = PriceRow.hashTreeRoot(PriceRow.defaultValue());
const rowsRoot = remembered((rows: ReferenceState['priceRows']) =>
  RowRoots.hashTreeRoot(rows.map((row) => (row === null ? noRowRoot : rowRoot(row)))),
);
const predictionFields = fields.prediction.fields;
const forecastRoots = remembered((forecasts: ReferenceState['forecasts']) => {
  const { firstTargetsPlus1, pricesMicroEurPerKwh } = forecastsValue(forecasts);
  const roots = [
    predictionFields.firstTargetsPlus1.hashTreeRoot(firstTargetsPlus1),
    predictionFields.pricesMicroEurPerKwh.hashTreeRoot(pricesMicroEurPerKwh),
  ];
  return new Uint8Array(Buffer.concat(roots));
});

function predictionRoot(state: ReferenceState): Uint8Array {
  const roots = forecastRoots(state.forecasts);
  const { referenceForecast } = state;
  const prices = referenceForecast?.prices.map(Number) ?? EMPTY_PREDICTION.referencesMicroEurPerKwh;
  return PredictionRoots.hashTreeRoot({
    rows: rowsRoot(state.priceRows),
    firstTargetsPlus1: roots.subarray(0, 32),
    pricesMicroEurPerKwh: roots.subarray(32),
    errorsBps: predictionFields.errorsBps.hashTreeRoot(state.priceErrorsBps.map(Number)),
    referenceFromPlus1: referenceForecast === null ? 0 : referenceForecast.first + 1,
    referencesMicroEurPerKwh: predictionFields.referencesMicroEurPerKwh.hashTreeRoot(prices),
  });
}

/** The root of `stateValue(state)`. */
export function referenceStateRoot(state: ReferenceState): Uint8Array {
  return FieldRoots.hashTreeRoot({
    genesisRoot: state.genesisRoot,
    market: MarketScalars.hashTreeRoot(marketValue(state)),
    members: membersRoot(state.members),
    accounts: accountsRoot(state.accounts),
    reservedNanoEur: reservedRoot(state.reservedNanoEur),
    systemBalances: fields.systemBalances.hashTreeRoot(state.systemBalances.map((purse) => ({ ...purse }))),
    steps: booksRoot(state.books),
    usageWh: usageRoot(state.usageWh),
    miners: minersRoot(state.miners),
    policy: policyRoot(state.policy),
    registrations: registrationsRoot(state.registrations),
    pendingPolicies: pendingPoliciesRoot(state.pendingPolicies),
    pendingChanges: pendingChangesRoot(state.pendingChanges),
    prediction: predictionRoot(state),
    offences: offencesRoot(state.offences),
    extension: state.extension === null ? new Uint8Array(32) : extensionRoot(state.extension),
  });
}
