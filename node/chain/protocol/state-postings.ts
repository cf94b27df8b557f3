/**
 * Access to `State.extension.postings`. Its list keeps the latest references, so writing one shifts all others. New
 * references therefore wait beside the view, and are written together before the state is forked, hashed or encoded.
 */

import type { CompositeViewDU } from '@chainsafe/ssz';
import { MAX_REFERENCES, PostingState } from './membership.ts';
import { type FullState, State } from './state.ts';
import type { PostingMethods } from './state-interface.ts';

type StateView = CompositeViewDU<typeof FullState>;

/** The position of each reference in a written list, by the list's immutable node, which forks share. */
const positionsByNode = new WeakMap<object, ReadonlyMap<bigint, number>>();

function indexWritten(view: StateView): ReadonlyMap<bigint, number> {
  const { references } = view.extension.postings;
  let positions = positionsByNode.get(references.node);
  if (positions === undefined) {
    positions = new Map(references.toValue().map((reference, position) => [reference, position]));
    positionsByNode.set(references.node, positions);
  }
  return positions;
}

export function createPostingMethods(view: StateView): { methods: PostingMethods; flush(): void } {
  let unwritten: { references: bigint[]; positions: Map<bigint, number> } | null = null;
  const isExtended = () => State.isExtendedTree(view.node);

  const flush = (): void => {
    if (unwritten === null) return;

    const references = [...view.extension.postings.references.toValue(), ...unwritten.references];
    view.extension.postings.references = PostingState.fields.references.toViewDU(
      references.slice(-MAX_REFERENCES),
    );
    unwritten = null;
  };

  const methods: PostingMethods = {
    postings() {
      flush();
      view.commit();
      return isExtended() ? view.extension.postings.toValue() : PostingState.defaultValue();
    },
    setPostings(postings) {
      unwritten = null;
      view.extension.postings = PostingState.toViewDU(postings);
    },
    policyNextStep: () => (isExtended() ? view.extension.postings.policyNextStep : 0),
    setPolicyNextStep(step) {
      view.extension.postings.policyNextStep = step;
    },
    hasReference(reference) {
      if (!isExtended()) return false;

      const writtenCount = view.extension.postings.references.length;
      const position = unwritten?.positions.get(reference) ?? indexWritten(view).get(reference);
      const oldestKept = writtenCount + (unwritten?.references.length ?? 0) - MAX_REFERENCES;
      return position !== undefined && position >= oldestKept;
    },
    pushReference(reference) {
      unwritten ??= { references: [], positions: new Map() };
      const position = view.extension.postings.references.length + unwritten.references.length;
      unwritten.references.push(reference);
      unwritten.positions.set(reference, position);
    },
  };

  return { methods, flush };
}
