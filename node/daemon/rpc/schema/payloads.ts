/** The JSON form of each kind's payload, derived from the protocol's SSZ types. */

import {
  ArrayType,
  BooleanType,
  ByteListType,
  ByteVectorType,
  ContainerType,
  type Type,
  UintBigintType,
  UintNumberType,
} from '@chainsafe/ssz';
import * as z from 'zod';
import { ExtensibleContainer } from '../../../chain/protocol/extensible.ts';
import { Int32 } from '../../../chain/protocol/ssz-basic.ts';
import { PAYLOAD_TYPES, type TransactionKind } from '../../../chain/protocol/types.ts';
import { hash, hexBytes, int32, nanoEur, uint } from './common.ts';
import { PAYLOAD_NOTES } from './payload-notes.ts';

type Container = ContainerType<Record<string, Type<unknown>>>;
type Notes = string | { [field: string]: Notes } | undefined;

/** The fields of a container, with those that later protocol versions add. */
function listAllFields(type: Container): Container['fields'] {
  return type instanceof ExtensibleContainer ? listAllFields(type.extended) : type.fields;
}

function convertContainer(type: Container, notes: Notes): z.ZodType {
  const fields = Object.entries(listAllFields(type)).map(([name, fieldType]) => {
    const note = typeof notes === 'object' ? notes[name] : undefined;
    const converted = convertType(fieldType, name, note);
    const schema = name in type.fields ? converted : converted.optional();
    return [name, typeof note === 'string' ? schema.describe(note) : schema];
  });

  return z.strictObject(Object.fromEntries(fields));
}

/** The schema of what `jsonOf` makes of a field's value. */
function convertType(type: Type<unknown>, name: string, notes: Notes): z.ZodType {
  if (type === Int32) return int32();
  if (type instanceof UintNumberType)
    return uint(Math.min(2 ** (8 * type.byteLength) - 1, Number.MAX_SAFE_INTEGER));
  if (type instanceof UintBigintType)
    return name.endsWith('NanoEur') ? nanoEur() : z.string().regex(/^[0-9]+$/);
  if (type instanceof BooleanType) return z.boolean();

  if (type instanceof ByteVectorType) return type.lengthBytes === 32 ? hash() : hexBytes();
  if (type instanceof ByteListType) return hexBytes();
  if (type instanceof ArrayType) return z.array(convertType(type.elementType, name, notes));
  if (type instanceof ContainerType) return convertContainer(type, notes);

  throw new TypeError(`${type.typeName} has no JSON schema`);
}

/** A kind's payload schema. Its description says what the transaction does. */
export function buildPayloadSchema(kind: TransactionKind): z.ZodType {
  const { summary, fields } = PAYLOAD_NOTES[kind];
  return convertType(PAYLOAD_TYPES[kind], kind, fields).describe(summary);
}
