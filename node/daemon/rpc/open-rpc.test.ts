import { describe, expect, it } from 'vitest';
import * as z from 'zod';
import { createDispatcher } from './dispatch.ts';
import { DEFAULT_LIMITS } from './limits.ts';
import { openRpcDocument } from './open-rpc.ts';
import { addTitles } from './open-rpc-schemas.ts';
import { findMethod, METHOD_NAMES } from './schema/methods.ts';
import { callBody, rpc, startTestServer } from './testing/server.ts';

/** Every `$ref` in a document. */
function references(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(references);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, entry]) =>
    key === '$ref' && typeof entry === 'string' ? [entry] : references(entry),
  );
}

/** Every object and array in a JSON value, the value included. */
function listNested(value) {
  if (typeof value !== 'object' || value === null) return [];
  return [value, ...Object.values(value).flatMap(listNested)];
}

function listSchemas() {
  const { methods, components } = openRpcDocument();
  const events = methods.flatMap((method) => method['x-events'] ?? []);
  const unwrap = (descriptors) => descriptors.map(({ schema }) => schema);

  return {
    inputs: unwrap(methods.flatMap(({ params }) => params)),
    outputs: [
      ...unwrap([...methods.map(({ result }) => result), ...events]),
      ...Object.values(components.schemas),
    ],
  };
}

const listTitles = (schemas) =>
  listNested(schemas)
    .map(({ title }) => title)
    .filter((title) => typeof title === 'string');
const listObjects = (schemas) => listNested(schemas).filter(({ type }) => type === 'object');

describe('the OpenRPC document', () => {
  it('is returned by rpc.discover, and round-trips through JSON', async () => {
    const { url } = await startTestServer();
    const { result } = await rpc(url, { jsonrpc: '2.0', id: 1, method: 'rpc.discover' });
    expect(result).toEqual(openRpcDocument());
  });

  it('has what OpenRPC 1.2.6 requires', () => {
    const document = openRpcDocument();
    expect(document.openrpc).toBe('1.2.6');
    expect(document.info).toMatchObject({
      title: expect.any(String),
      version: expect.stringMatching(/^\d+\.\d+\.\d+$/),
    });
    expect(document.methods.map((method) => method.name)).toEqual(
      METHOD_NAMES.filter((name) => name !== 'rpc.discover'),
    );
    for (const method of document.methods) {
      expect(method.paramStructure).toBe('either');
      expect(method.result).toMatchObject({ name: expect.any(String), schema: expect.any(Object) });
      const names = method.params.map((param) => param.name);
      expect(new Set(names).size, method.name).toBe(names.length);
      for (const param of method.params) expect(param.schema).toBeTypeOf('object');
      // Positional calls need the required parameters first.
      const firstOptional = method.params.findIndex((param) => param.required !== true);
      const lastRequired = method.params.findLastIndex((param) => param.required === true);
      expect(firstOptional === -1 || lastRequired < firstOptional, method.name).toBe(true);
      for (const example of method.examples) {
        for (const { name } of example.params) expect(names).toContain(name);
      }
      expect(new Set(method.errors.map((error) => error.code)).size).toBe(method.errors.length);
    }
  });

  it('gives a handler the same parameters whether an example is sent by name or by position', async () => {
    const received = [];
    const handlers = new Proxy({}, { get: () => (params) => void received.push(params) });
    const dispatcher = createDispatcher({ handlers, limits: DEFAULT_LIMITS, log() {}, checkResults: false });
    const methods = openRpcDocument().methods.filter(({ name }) => !/^(sub|rpc)_/.test(name));

    for (const { name, examples } of methods) {
      const [{ params }] = examples;
      const byName = Object.fromEntries(params.map((param) => [param.name, param.value]));
      for (const given of [byName, params.map(({ value }) => value)])
        await dispatcher.handle(JSON.stringify(callBody(name, given)), {
          access: 'admin',
          subscriptions: null,
        });

      const meant = findMethod(name).params().parse(findMethod(name).example().params);
      expect(received.splice(0), name).toEqual([meant, meant]);
    }
  });

  it('lists the error numbers that a read returns', () => {
    const { errors } = openRpcDocument().methods.find(({ name }) => name === 'chain_getBlock');
    expect(errors.map(({ code }) => code)).toEqual(expect.arrayContaining([-32000, -32001, -32003, -32006]));
  });

  it('has no dangling reference', () => {
    const document = openRpcDocument();
    const found = references(document);
    expect(found.length).toBeGreaterThan(0);
    for (const reference of found) {
      const [, name] = /^#\/components\/schemas\/(\w+)$/.exec(reference) ?? [];
      expect(document.components.schemas, reference).toHaveProperty(name ?? 'nothing');
    }
  });

  it('has no recursive schema', () => {
    expect(references(openRpcDocument().components)).toEqual([]);
  });

  it('marks the methods that need the token', () => {
    const access = Object.fromEntries(
      openRpcDocument().methods.map((method) => [method.name, method['x-access']]),
    );
    expect(access).toMatchObject({
      chain_getInfo: 'read',
      tx_submit: 'member',
      market_submitOrder: 'member',
      mining_start: 'admin',
      mining_stop: 'admin',
      node_shutdown: 'admin',
    });
  });
});

describe('for generators', () => {
  it('gives every object a short title, and no title twice', () => {
    const schemas = Object.values(listSchemas());
    const titles = listTitles(schemas).map((title) => title.toLowerCase());

    expect(listObjects(schemas).length).toBeGreaterThan(500);
    expect(listObjects(schemas).filter(({ title }) => !/^[A-Z][A-Za-z0-9]{1,99}$/.test(title ?? ''))).toEqual(
      [],
    );
    // Rename one of two such fields, or give the objects of a union a tag.
    expect(titles.filter((title, i) => titles.indexOf(title) !== i)).toEqual([]);
    expect(listTitles(schemas)).toEqual(
      expect.arrayContaining([
        'ChainGetInfoResult',
        'ChainGetInfoResultSafeMode',
        'ProsumerListResultItemsItem',
        'RegulatorProposeParamActionAdmit',
        'NewBlockEvent',
        'TxGetJson',
      ]),
    );
  });

  it('keeps the titles of objects when fields and variants are added before them', () => {
    const tagged = (kind, more = {}) => z.object({ ...more, kind: z.literal(kind), terms: z.object({}) });
    const findTitles = (shape) => {
      const schema = JSON.parse(JSON.stringify(z.toJSONSchema(z.object(shape))));
      addTitles(schema, 'Root');
      return listObjects(schema).map(({ title }) => title);
    };

    const before = findTitles({
      act: z.discriminatedUnion('kind', [tagged('buy')]),
      tip: z.object({}),
      top: z.object({}),
    });
    const after = findTitles({
      added: z.object({}),
      act: z.discriminatedUnion('kind', [tagged('sell'), tagged('buy', { note: z.string() })]),
      tip: z.union([z.string(), z.object({})]),
      top: z.object({ added: z.int() }).nullable(),
    });

    expect(before).toEqual(['Root', 'RootActBuy', 'RootActBuyTerms', 'RootTip', 'RootTop']);
    expect(after).toEqual(expect.arrayContaining(before));
  });

  it('closes no object of a result or an event, and every object of a parameter', () => {
    const { inputs, outputs } = listSchemas();
    const isClosed = ({ additionalProperties }) => additionalProperties === false;

    expect(listObjects(outputs).filter((schema) => isClosed(schema) || 'propertyNames' in schema)).toEqual(
      [],
    );
    expect(listObjects(inputs).filter((schema) => 'properties' in schema && !isClosed(schema))).toEqual([]);
  });

  it("accepts an added field in every result, which the node's own schema refuses", () => {
    const { methods, components } = openRpcDocument();
    const withObjects = methods.filter(({ result }) => listObjects(result).length > 0);
    expect(withObjects.length).toBeGreaterThan(70);

    for (const { name, result, examples } of withObjects) {
      const text = JSON.stringify({ ...result.schema, definitions: components.schemas });
      const published = z.fromJSONSchema(JSON.parse(text.replaceAll('components/schemas', 'definitions')), {
        defaultTarget: 'draft-7',
      });
      const answer = structuredClone(examples[0].result.value);
      listNested(answer).find((value) => !Array.isArray(value)).addedLater = 1;

      expect(published.safeParse(answer).error, name).toBeUndefined();
      expect(published.safeParse('no result').success, name).toBe(false);
      expect(findMethod(name).result().safeParse(answer).success, name).toBe(false);
    }
  });
});
