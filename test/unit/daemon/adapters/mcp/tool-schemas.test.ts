import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { type PlainSchema, repairSchema } from '../../../../../agents/runtime/tools/node/mcp-schema.ts';
import { offerTool } from '../../../../../agents/runtime/tools/node/mcp-specs.ts';
import { asList, asObject, type JsonObject } from '../../../../../lib/json.ts';
import type { McpConnection } from '../../../../../roles/ports/node-tools.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { pick, type Random } from '../../../../support/json-schema/instances.ts';

const SERVER: McpConnection = { name: 's', allowed: ['t'], approval: [], listTools: assert.fail, call: assert.fail };

function offer(inputSchema: JsonObject) {
  const info = { name: 't', description: 'Looks.', inputSchema, writes: false };
  const { spec, changes } = offerTool(SERVER, info, (text) => text.replaceAll('hunter2', '[masked]'));
  return { ...spec, changes };
}

/** What must survive. */
interface Outline {
  readonly type: string;
  readonly properties?: Readonly<Record<string, Outline>>;
  readonly required?: readonly string[];
  readonly items?: Outline;
}

function generateOutline(random: Random, depth: number, type?: string): Outline {
  const types = ['string', 'integer', 'boolean', 'array', ...(depth > 0 ? ['object', 'object'] : [])];
  const chosen = type ?? pick(types, random);
  if (chosen === 'array' && depth > 0) return { type: chosen, items: generateOutline(random, depth - 1) };
  if (chosen !== 'object') return { type: chosen };
  const names = ['id', ...['description', 'type', 'items', '$ref', 'constructor'].filter(() => random() < 0.4)];
  const properties = Object.fromEntries(names.map((name) => [name, generateOutline(random, depth - 1)]));
  return { type: chosen, properties, required: names.filter(() => random() < 0.5) };
}

const ODDITIES: readonly JsonObject[] = [
  {},
  { description: 'Long. '.repeat(400) },
  { description: 7, minimum: 'one', exclusiveMinimum: true, enum: [] },
  { title: 'A', examples: [{}], 'x-order': 1, nullable: true, not: { const: 0 } },
];

/** Writes an outline in one of the ways that servers do. */
function disguise(outline: Outline, random: Random, $defs: Record<string, unknown>): JsonObject {
  const { type, properties = {}, required, items } = outline;
  const entries = Object.entries(properties).map(([name, inner]) => [name, disguise(inner, random, $defs)]);
  const isImplied = (entries.length > 0 || items !== undefined) && random() < 0.3;
  const schema = {
    ...pick(ODDITIES, random),
    ...(!isImplied && { type: pick([type, type, type.toUpperCase()], random) }),
    ...(entries.length > 0 && { properties: Object.fromEntries(entries), required }),
    ...(items && { [pick(['items', 'prefixItems'], random)]: [disguise(items, random, $defs)] }),
    ...(type === 'string' && random() < 0.3 && { enum: Array.from({ length: 300 }, (_, at) => `zone-${at}`) }),
  };
  const name = `d${Object.keys($defs).length}`;
  $defs[name] = schema;
  const halves = [{ ...schema, required: undefined }, { required }];
  return pick([schema, schema, { $ref: `#/$defs/${name}` }, { allOf: halves }], random);
}

function assertSurvives({ type, properties = {}, required = [], items }: Outline, schema: PlainSchema = {}): void {
  assert.deepEqual([schema.type, schema.required ?? []], [type, required]);
  assert.deepEqual(Object.keys(schema.properties ?? {}), Object.keys(properties));
  for (const [name, inner] of Object.entries(properties)) assertSurvives(inner, schema.properties?.[name]);
  if (items) assertSurvives(items, schema.items);
}

/** The rules of OpenAI, Anthropic and Gemini together. */
function assertAcceptable(schema: JsonObject): void {
  for (const keyword of ['$ref', '$defs', 'oneOf', 'allOf', 'not', 'prefixItems']) assert.ok(!(keyword in schema));
  if ([schema.type].flat().includes('array')) assert.ok(schema.items);
  const properties = asObject(schema.properties);
  for (const name of asList(schema.required)) assert.ok(Object.hasOwn(properties, String(name)));
  const inner = [...Object.values(properties), ...asList(schema.anyOf), schema.items, schema.additionalProperties];
  for (const each of inner.filter(Boolean)) assertAcceptable(asObject(each));
}

test('mcp schemas / every generated schema becomes acceptable, and keeps names, types and required', () => {
  const ajv = new Ajv2020();
  for (let seed = 0; seed < 150; seed += 1) {
    const random = seeded(seed);
    const outline = generateOutline(random, 3, 'object');
    const $defs = {};
    const write = () => disguise(outline, random, $defs);
    const top = random() < 0.3 ? { [pick(['oneOf', 'anyOf'], random)]: Array(2).fill(write()) } : write();
    const { parameters } = offer({ ...top, $defs });
    assert.ok(ajv.validateSchema(parameters), `seed ${seed}: ${ajv.errorsText()}`);
    assert.equal(parameters.anyOf, undefined);
    assertAcceptable(parameters);
    assertSurvives(outline, parameters);
    assert.ok(JSON.stringify(parameters).length <= 16_000);
  }
});

const TEXT = { type: 'string' };

test('mcp schemas / a plain schema is unchanged', () => {
  const limit = { type: 'integer', description: 'Rows.', minimum: 1, default: 10 };
  const properties = { limit, tag: { anyOf: [TEXT, { type: 'null' }] }, order: { ...TEXT, enum: ['up', 'down'] } };
  const schema = { type: 'object', properties, required: ['limit'], additionalProperties: false };
  const { parameters, changes } = offer(schema);
  assert.deepEqual([parameters, changes], [schema, []]);
});

test('mcp schemas / alternatives at the top are merged, and the model reads what each requires', () => {
  const by = (name: string) => ({ properties: { by: { const: name }, [name]: TEXT }, required: ['by', name] });
  assert.deepEqual(offer({ oneOf: [by('id'), by('title')] }).parameters, {
    type: 'object',
    description: 'Requires (by, id) or (by, title).',
    properties: { by: { anyOf: ['id', 'title'].map((name) => ({ ...TEXT, enum: [name] })) }, id: TEXT, title: TEXT },
    required: ['by'],
  });
});

test('mcp schemas / a long enum becomes examples, masked, and other descriptions stay', () => {
  const zone = { enum: ['hunter2', ...Array.from({ length: 500 }, (_, at) => `zone-${at}`)] };
  const query = { ...TEXT, description: 'What to find.' };
  const { parameters, changes } = offer({ properties: { query, zone } });
  const description = 'One of 501 values, such as ["[masked]","zone-0","zone-1"].';
  assert.deepEqual(parameters.properties, { query, zone: { ...TEXT, description } });
  assert.deepEqual(changes, ['shortened long enums and descriptions']);
});

test('mcp schemas / recursive, exploding, deep and broken references end', () => {
  const fanOut = (at: number) => Array.from({ length: 30 }, (_, key) => [`p${key}`, { $ref: `#/$defs/${at + 1}` }]);
  const $defs = Array.from({ length: 30 }, (_, at) => ({ properties: Object.fromEntries(fanOut(at)) }));
  const deep = Array.from({ length: 20_000 }).reduce<object>((items) => ({ items }), {});
  const properties = { wide: { $ref: '#/$defs/0' }, self: { $ref: '#' }, deep, lost: { $ref: 'other.json' } };
  const { parameters } = offer({ properties, required: ['wide', 'undeclared'], $defs });
  assertAcceptable(parameters);
  const types = Object.entries(parameters.properties ?? {}).map(([name, { type }]) => `${name} ${type ?? 'any'}`);
  assert.deepEqual(types, ['wide object', 'self object', 'deep array', 'lost any', 'undeclared any']);
});

test('mcp schemas / a tool whose names alone exceed the limit is unavailable, and says why', () => {
  const properties = Object.fromEntries(Array.from({ length: 1_000 }, (_, at) => [`p${at}`, TEXT]));
  assert.equal(offer({ properties }).description, 'Unavailable: its parameters exceed 16000 characters');
});

test('mcp schemas / properties that match a pattern stay allowed', () => {
  const readOthers = (additionalProperties?: unknown) =>
    offer({ patternProperties: { '^x-': TEXT }, additionalProperties }).parameters.additionalProperties;
  const count = { type: 'integer' };
  assert.deepEqual([false, count, undefined].map(readOthers), [TEXT, { anyOf: [TEXT, count] }, undefined]);
});

test('mcp schemas / a large definition is not expanded for each of its uses', () => {
  const properties = Object.fromEntries(Array.from({ length: 400 }, (_, at) => [`p${at}`, { $ref: '#/$defs/big' }]));
  const { schema } = repairSchema({ properties, $defs: { big: { ...TEXT, description: 'x'.repeat(600_000) } } });
  const uses = Object.values(schema.properties ?? {});
  assert.equal(uses.filter(({ description }) => description !== undefined).length, 2);
  assert.equal(uses.filter(({ type }) => type === 'string').length, 400);
});
