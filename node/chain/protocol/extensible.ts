/** SSZ types that later protocol versions extend. The layout follows from the data (docs/protocol.md, section 16.1). */
import { getNode, type Node, Tree } from '@chainsafe/persistent-merkle-tree';
import {
  type ByteViews,
  type CompositeType,
  type CompositeView,
  type CompositeViewDU,
  ContainerType,
  ListCompositeType,
  type Type,
  type ValueOf,
} from '@chainsafe/ssz';
import { assert } from '../../platform/util/errors.ts';

type Fields = Record<string, Type<unknown>>;
type Value = Record<string, unknown>;

/** A container with optional last fields. Defaults, paths and views are those of `base`. */
export type Extensible<F extends Fields, X extends Fields> = CompositeType<
  ValueOf<ContainerType<F>> & Partial<ValueOf<ContainerType<X>>>,
  CompositeView<ContainerType<F>>,
  CompositeViewDU<ContainerType<F>>
> & {
  readonly fields: F;
  readonly base: ContainerType<F>;
  readonly extended: ContainerType<F & X>;
  isExtendedTree(node: Node): boolean;
};

export class ExtensibleContainer extends ContainerType<Fields> {
  readonly base: ContainerType<Fields>;
  readonly extended: ContainerType<Fields>;
  override readonly fixedSize = null;
  override readonly maxSize: number;
  private readonly added: string;

  constructor(fields: Fields, extension: Fields, options: { typeName: string }) {
    super(fields, options);
    this.base = new ContainerType(fields, options);
    this.added = Object.keys(extension)[0]!;
    const { [this.added]: first, ...later } = extension;
    const next = { ...fields, [this.added]: first! };
    this.extended =
      Object.keys(later).length === 0
        ? new ContainerType(next, options)
        : new ExtensibleContainer(next, later, options);
    this.maxSize = this.extended.maxSize;
    assert(this.extended.depth === this.depth, `${options.typeName} has no spare leaf`);
  }

  isExtendedTree(node: Node): boolean {
    const spare = getNode(node, this.extended.getPropertyGindex(this.added)!);
    return !spare.isLeaf() || spare.root.some((byte) => byte !== 0);
  }
  ofValue(value: unknown) {
    return (value as Value | null)?.[this.added] === undefined ? this.base : this.extended;
  }
  private ofTree(node: Node) {
    return this.isExtendedTree(node) ? this.extended : this.base;
  }
  /** The fixed part ends at the first offset, or at the end if no field has a variable size. */
  private ofBytes({ dataView }: ByteViews, start: number, end: number) {
    const at = this.variableOffsetsPosition[0];
    const fixedEnd = at === undefined ? end - start : dataView.getUint32(start + at, true);
    return fixedEnd === this.fixedEnd ? this.base : this.extended;
  }

  override value_serializedSize(value: Value) {
    return this.ofValue(value).value_serializedSize(value);
  }
  override value_serializeToBytes(output: ByteViews, offset: number, value: Value) {
    return this.ofValue(value).value_serializeToBytes(output, offset, value);
  }
  override value_deserializeFromBytes(data: ByteViews, start: number, end: number) {
    return this.ofBytes(data, start, end).value_deserializeFromBytes(data, start, end);
  }
  override tree_serializedSize(node: Node) {
    return this.ofTree(node).tree_serializedSize(node);
  }
  override tree_serializeToBytes(output: ByteViews, offset: number, node: Node) {
    return this.ofTree(node).tree_serializeToBytes(output, offset, node);
  }
  override tree_deserializeFromBytes(data: ByteViews, start: number, end: number) {
    return this.ofBytes(data, start, end).tree_deserializeFromBytes(data, start, end);
  }
  override hashTreeRootInto(value: Value, output: Uint8Array, offset: number) {
    this.ofValue(value).hashTreeRootInto(value, output, offset);
  }
  override fromJson(json: unknown) {
    return this.ofValue(json).fromJson(json);
  }
  override toJson(value: Value) {
    return this.ofValue(value).toJson(value);
  }
  override clone(value: Value) {
    return this.ofValue(value).clone(value);
  }
  override equals(a: Value, b: Value) {
    return this.ofValue(a) === this.ofValue(b) && this.ofValue(a).equals(a, b);
  }
}

/** Fields of `extension` take padding leaves, so no generalised index moves. Each requires the ones before it. */
export function extensible<F extends Fields, X extends Fields>(
  fields: F,
  extension: X,
  options: { typeName: string },
): Extensible<F, X> {
  return new ExtensibleContainer(fields, extension, options) as unknown as Extensible<F, X>;
}

const MARKER_BYTES = 16;

class ExtensibleList extends ListCompositeType<ExtensibleContainer> {
  private readonly base = new ListCompositeType(this.elementType.base, this.limit);

  private isExtended(values: Value[]): boolean {
    const { elementType } = this;
    return values.some((value) => elementType.value_serializedSize(value) !== elementType.base.fixedSize);
  }
  private isMarked({ uint8Array }: ByteViews, start: number, end: number): boolean {
    const markerEnd = start + MARKER_BYTES;
    return markerEnd < end && uint8Array.subarray(start, markerEnd).every((byte) => byte === 0xff);
  }

  override value_serializedSize(values: Value[]) {
    return this.isExtended(values)
      ? MARKER_BYTES + super.value_serializedSize(values)
      : this.base.value_serializedSize(values);
  }
  override value_serializeToBytes(output: ByteViews, offset: number, values: Value[]) {
    if (!this.isExtended(values)) return this.base.value_serializeToBytes(output, offset, values);
    output.uint8Array.fill(0xff, offset, offset + MARKER_BYTES);
    return super.value_serializeToBytes(output, offset + MARKER_BYTES, values);
  }
  override value_deserializeFromBytes(data: ByteViews, start: number, end: number) {
    return this.isMarked(data, start, end)
      ? super.value_deserializeFromBytes(data, start + MARKER_BYTES, end)
      : this.base.value_deserializeFromBytes(data, start, end);
  }
  override tree_deserializeFromBytes(data: ByteViews, start: number, end: number) {
    return this.isMarked(data, start, end)
      ? super.tree_deserializeFromBytes(data, start + MARKER_BYTES, end)
      : this.base.tree_deserializeFromBytes(data, start, end);
  }
  override tree_serializedSize(node: Node) {
    return this.value_serializedSize(this.getView(new Tree(node)).getAllReadonlyValues());
  }
  override tree_serializeToBytes(output: ByteViews, offset: number, node: Node) {
    return this.value_serializeToBytes(output, offset, this.getView(new Tree(node)).getAllReadonlyValues());
  }
}

/**
 * A list of extensible elements whose base has a fixed size. With an extended element it is encoded as 16 bytes 0xff and
 * a list with offsets; no valid base element may begin with those bytes.
 */
export function extensibleList<F extends Fields, X extends Fields>(element: Extensible<F, X>, limit: number) {
  const list = new ExtensibleList(element as unknown as ExtensibleContainer, limit);
  return list as unknown as ListCompositeType<Extensible<F, X>>;
}
