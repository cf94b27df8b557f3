/** Prepares JSON schemas for client generators: stable titles, and results that may gain fields. */

export interface JsonSchema {
  [keyword: string]: unknown;
  title?: string;
  properties?: Record<string, JsonSchema>;
  additionalProperties?: boolean | JsonSchema;
  items?: JsonSchema;
  anyOf?: JsonSchema[];
  oneOf?: JsonSchema[];
}

export function toPascalCase(text: string): string {
  return text.replace(/(?:^|[^A-Za-z0-9]+)(.?)/g, (_, first: string) => first.toUpperCase());
}

const listVariants = ({ anyOf, oneOf }: JsonSchema): JsonSchema[] => anyOf ?? oneOf ?? [];

/** The schemas of an object's fields, an array's items and a map's values, each with its part of a title. */
function listChildren({ properties = {}, items, additionalProperties }: JsonSchema): [string, JsonSchema][] {
  const children = Object.entries(properties).map(([key, field]): [string, JsonSchema] => [
    toPascalCase(key),
    field,
  ]);

  if (items !== undefined) children.push(['Item', items]);
  if (typeof additionalProperties === 'object') children.push(['Value', additionalProperties]);
  return children;
}

function listInnerSchemas(schema: JsonSchema): JsonSchema[] {
  return [...listChildren(schema).map(([, child]) => child), ...listVariants(schema)];
}

/** Writes each list of types as a union, because OpenRPC's generator warns about every such list. */
export function expandTypeLists(schema: JsonSchema): void {
  if (Array.isArray(schema.type)) {
    schema.anyOf = schema.type.map((type) => ({ type }));
    delete schema.type;
  }

  for (const inner of listInnerSchemas(schema)) expandTypeLists(inner);
}

/** Lets every object in `schema` have further fields, which later releases add. */
export function allowFurtherFields(schema: JsonSchema): void {
  if (schema.additionalProperties === false) delete schema.additionalProperties;
  delete schema.propertyNames;

  for (const inner of listInnerSchemas(schema)) allowFurtherFields(inner);
}

/**
 * Titles `schema` and its objects, arrays, unions and enumerations by their path, such as `ChainGetInfoResultFinality`.
 * Generators name an untitled type by a hash of its content, which changes with every field.
 */
export function addTitles(schema: JsonSchema, path: string, title = path): void {
  schema.title = title;

  for (const [name, child] of listChildren(schema)) {
    if (needsTitle(child)) addTitles(child, path + name);
  }
  if (listVariants(schema).length > 0) addVariantTitles(schema, path);
}

/** Plain numbers and strings need no name of their own. */
function needsTitle(schema: JsonSchema): boolean {
  const isComposite = schema.type === 'object' || schema.type === 'array';
  return isComposite || listVariants(schema).length > 0 || schema.enum !== undefined;
}

/** No title depends on a variant's position. An object without a tag keeps the title that it had outside a union. */
function addVariantTitles(union: JsonSchema, path: string): void {
  const variants = listVariants(union).filter(({ type, $ref }) => type !== 'null' && $ref === undefined);
  const isNullable = variants.length === 1 && union.oneOf === undefined;
  const tag = isNullable ? undefined : findTag(variants);

  for (const variant of variants) {
    const tagValue = tag === undefined ? undefined : variant.properties?.[tag]?.const;

    if (tagValue !== undefined) addTitles(variant, path + toPascalCase(String(tagValue)));
    else if (isNullable || variant.type === 'object') addTitles(variant, path);
    else addTitles(variant, path, path + nameType(variant));
  }

  if (isNullable) union.title = `${path}OrNull`;
  else if (variants.some(({ title }) => title === path)) union.title = `${path}Union`;
}

/** The field in which each object of a union has its own constant, such as `kind`. */
function findTag(variants: JsonSchema[]): string | undefined {
  const objects = variants.map(({ properties }) => properties).filter((fields) => fields !== undefined);

  return Object.keys(objects[0] ?? {}).find((key) => {
    const values = new Set(objects.map((fields) => fields[key]?.const));
    return values.size === objects.length && !values.has(undefined);
  });
}

function nameType({ type = 'any', items, const: constant }: JsonSchema): string {
  return items === undefined ? toPascalCase(String(constant ?? type)) : `${nameType(items)}Array`;
}
