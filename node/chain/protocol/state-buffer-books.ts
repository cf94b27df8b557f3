/** The step books of `state-buffer.ts`. Most are opened and cleared between two roots, and never become trees. */
import { StepBook } from './state.ts';
import type { StateStore, StepScalars } from './state-interface.ts';
import { STEP_RING } from './types.ts';

interface Book extends Omit<StepBook, keyof StepScalars> {
  readonly step: number;
  isChanged: boolean;
  scalars: StepScalars;
}

const { trades, wholesaleMicroEurPerKwh, observedMicroEurPerKwh, temperatureCentiC } =
  StepBook.defaultValue();

const emptyBook = (step: number): Book => ({
  step,
  isChanged: true,
  scalars: { trades, wholesaleMicroEurPerKwh, observedMicroEurPerKwh, temperatureCentiC },
  orders: [],
  observations: [],
  readings: [],
  positions: [],
  contracts: [],
  sealed: [],
  revealAuthors: [],
});

const EMPTY = emptyBook(0);

const readBook = (tree: StateStore, step: number): Book => ({
  step,
  isChanged: false,
  scalars: tree.stepScalars(step),
  orders: [...tree.orders(step)],
  observations: [...tree.observations(step)],
  readings: [...tree.readings(step)],
  positions: [...tree.positions(step)],
  contracts: [...tree.contracts(step)],
  sealed: [...tree.sealed(step)],
  revealAuthors: tree.revealAuthors(step),
});

function writeBook(tree: StateStore, { step, ...book }: Book): void {
  tree.clearStep(step);
  if (Object.values(book.scalars).some((value) => value !== 0)) tree.setStepScalars(step, book.scalars);
  for (const order of book.orders) tree.pushOrder(step, order);
  for (const observation of book.observations) tree.pushObservation(step, observation);
  for (const reading of book.readings) tree.pushReading(step, reading);
  if (book.positions.length > 0) tree.setPositions(step, book.positions);
  for (const contract of book.contracts) tree.pushContract(step, contract);
  for (const entry of book.sealed) tree.pushSealed(step, entry);
  for (const author of book.revealAuthors) tree.addRevealAuthor(step, author);
}

export function bufferBooks(tree: StateStore, flushes: (() => void)[]) {
  /** Indexed by ring slot. A book that was written owns its slot, as in the tree. */
  const owners = new Array<Book | undefined>(STEP_RING).fill(undefined);
  flushes.push(() => {
    for (const book of owners) {
      if (!book?.isChanged) continue;
      writeBook(tree, book);
      book.isChanged = false;
    }
  });

  const read = (step: number): Book => {
    const owner = owners[step % STEP_RING];
    if (owner === undefined) return readBook(tree, step);
    return owner.step === step ? owner : EMPTY;
  };
  const write = (step: number): Book => {
    const found = read(step);
    const book = found === EMPTY ? emptyBook(step) : found;
    book.isChanged = true;
    owners[step % STEP_RING] = book;
    return book;
  };

  return {
    stepScalars: (step) => ({ ...read(step).scalars }),
    setStepScalars: (step, change) => void Object.assign(write(step).scalars, change),
    orders: (step) => read(step).orders.slice(),
    pushOrder: (step, order) => void write(step).orders.push({ ...order }),
    setOrder(step, index, order) {
      write(step).orders[index] = { ...order };
    },
    observations: (step) => read(step).observations.slice(),
    pushObservation: (step, entry) => void write(step).observations.push({ ...entry }),
    readings: (step) => read(step).readings.slice(),
    pushReading: (step, entry) => void write(step).readings.push({ ...entry }),
    positions: (step) => read(step).positions.slice(),
    setPositions(step, positions) {
      write(step).positions = positions.map((position) => ({ ...position }));
    },
    contracts: (step) => read(step).contracts.slice(),
    pushContract: (step, entry) => void write(step).contracts.push({ ...entry }),
    sealed: (step) => read(step).sealed.slice(),
    pushSealed: (step, entry) => void write(step).sealed.push({ ...entry }),
    setSealed(step, index, entry) {
      write(step).sealed[index] = { ...entry };
    },
    revealAuthors: (step) => read(step).revealAuthors.slice(),
    addRevealAuthor: (step, author) => void write(step).revealAuthors.push(author),
    clearStep(step) {
      owners[step % STEP_RING] = emptyBook(step);
    },
  } satisfies Partial<StateStore>;
}
