// Answers are generated from the schema in the request, checked by Ajv, and read from a response of the same protocol.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { ProposalSchema } from '../../../../../agents/develop/developer/fix/proposal.ts';
import { CHANGE_FORM, PLAN_FORM } from '../../../../../agents/develop/developer/form.ts';
import { ISSUE_FORM, SPLITTING_FORM } from '../../../../../agents/develop/product-owner/form.ts';
import { CHECK_FORM } from '../../../../../agents/review/check/check-findings.ts';
import { getAnswerForm } from '../../../../../agents/review/default-workflow/answer-form.ts';
import { VerdictSchema } from '../../../../../agents/review/handlers/conversation/state.ts';
import type { ProtocolName } from '../../../../../daemon/adapters/model/protocol.ts';
import { PROTOCOLS } from '../../../../../daemon/adapters/model/protocols.ts';
import { asObject, isObject, type JsonObject } from '../../../../../lib/json.ts';
import { ManifestSchema } from '../../../../../protocols/manifest.ts';
import type { OutputFormat } from '../../../../../roles/ports/models/model.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { generateInstance, pick, type Random } from '../../../../support/json-schema/instances.ts';
import { CALL, PROTOCOL_NAMES } from '../../../../support/provider-rig.ts';

type Form = OutputFormat<unknown>;

const ajv = new Ajv2020({ strict: false, validateFormats: false, validateSchema: false, code: { optimize: false } });

function createManifest(more: object = {}) {
  return ManifestSchema.parse({ name: 'a-general', title: 'A', specialisations: ['a'], looksAt: ['A'], ...more });
}

const LABELLING = createManifest({ output: 'label', labels: ['bug', 'question'] });
const FORMS: Readonly<Record<string, Form>> = {
  review: getAnswerForm(createManifest()),
  'review that settles remarks': getAnswerForm(createManifest(), { settles: true }),
  labels: getAnswerForm(LABELLING),
  'labels and settled remarks': getAnswerForm(LABELLING, { settles: true }),
  diagnosis: getAnswerForm(LABELLING, { hasLines: false, namesChange: true }),
  check: CHECK_FORM,
  issue: ISSUE_FORM,
  'issue with parts': SPLITTING_FORM,
  plan: PLAN_FORM,
  change: CHANGE_FORM,
  reply: { name: 'reply', schema: VerdictSchema },
  suggestions: { name: 'suggestions', schema: ProposalSchema },
};

const RESPONSES: Readonly<Record<ProtocolName, (text: string) => unknown>> = {
  chat: (content) => ({ choices: [{ finish_reason: 'stop', message: { content } }] }),
  responses: (text) => ({ status: 'completed', output: [{ type: 'message', content: [{ text }] }] }),
  messages: (text) => ({ stop_reason: 'end_turn', content: [{ type: 'text', text }] }),
};

/** Returns the schema in a request: a parameter, or the end of a message. */
function findSchema(node: unknown): JsonObject | undefined {
  if (typeof node === 'string')
    return node.includes('JSON schema') ? JSON.parse(node.slice(node.indexOf('{'))) : undefined;
  if (isObject(node) && isObject(node.schema)) return node.schema;
  return typeof node === 'object' && node !== null ? Object.values(node).map(findSchema).find(Boolean) : undefined;
}

/** Reads the bounds in descriptions as a model does: as part of the schema. */
function withStatedBounds(schema: JsonObject): JsonObject {
  return JSON.parse(JSON.stringify(schema), (_key, node: unknown) => {
    if (!isObject(node) || typeof node.description !== 'string') return node;
    const bounds = node.description.matchAll(/\b((?:min|max|exclusive|multiple|unique)\w+): (-?[\d.]+|true)/g);
    return { ...node, ...Object.fromEntries([...bounds].map(([, name, value = '']) => [name, JSON.parse(value)])) };
  });
}

/** Returns the schemas that are sent for a form, each with the protocols that send it. */
function listSentSchemas(form: Form): [JsonObject, ProtocolName[]][] {
  const sent = PROTOCOL_NAMES.flatMap((protocol) =>
    [[], ['form' as const]].map((without) => {
      const body = PROTOCOLS[protocol].body({ ...CALL, form }, { without: new Set(without), isOwnServer: true });
      return { protocol, json: JSON.stringify(findSchema(body) ?? assert.fail(`${protocol} sends no schema`)) };
    }),
  );
  return [...Map.groupBy(sent, ({ json }) => json)].map(([json, uses]) => [
    JSON.parse(json),
    [...new Set(uses.map(({ protocol }) => protocol))],
  ]);
}

function read(answer: unknown, form: Form, protocol: ProtocolName) {
  return PROTOCOLS[protocol].read(RESPONSES[protocol](JSON.stringify(answer)), { ...CALL, form }).reading;
}

/** Nothing but nulls may be lost. */
function assertKept(written: unknown, value: unknown): void {
  if (written === null) return;
  if (typeof written !== 'object') assert.equal(value, written);
  else for (const [key, inner] of Object.entries(written ?? {})) assertKept(inner, Object(value)[key]);
}

/** @returns the share of the generated answers that were valid, and so were tried */
function assertAccepted(form: Form, count: number, random: Random): number {
  const outcomes = listSentSchemas(form).flatMap(([sent, protocols]) => {
    const schema = withStatedBounds(sent);
    const isAllowed = ajv.compile(schema);
    return Array.from({ length: count }, () => {
      const answer = generateInstance(schema, random);
      if (!isAllowed(answer)) return false;
      for (const protocol of protocols) {
        const reading = read(answer, form, protocol);
        if (!reading.ok) assert.fail(`${protocol}: ${reading.problem}\n${JSON.stringify({ answer, sent })}`);
        assertKept(answer, reading.value);
      }
      return true;
    });
  });
  return outcomes.filter(Boolean).length / outcomes.length;
}

for (const [name, form] of Object.entries(FORMS)) {
  test(`model / allowed answers / ${name} / every answer that the sent schema allows is accepted unchanged`, () => {
    assert.ok(assertAccepted(form, 40, seeded(1)) > 0.9);
  });
}

const LEAVES: readonly JsonObject[] = [
  {},
  { type: 'boolean' },
  { type: 'string' },
  { type: ['string', 'null'] },
  { type: 'string', minLength: 1, maxLength: 2, description: 'Short.' },
  { type: 'string', pattern: '^[a-z]+-\\d+$' },
  { type: 'string', format: 'date-time' },
  { type: 'string', default: 'none' },
  { type: 'integer', minimum: 1, maximum: 5 },
  { type: 'number', exclusiveMinimum: 0 },
  { enum: ['Low', 'High', null] },
  { const: 1 },
  { type: 'array', items: { enum: ['a', 'b', 'c'] }, uniqueItems: true, description: 'A set.' },
  { $ref: '#/$defs/tree' },
];
const TREE = {
  type: 'object',
  properties: {
    name: { type: 'string', minLength: 1 },
    owner: { type: ['string', 'null'] },
    children: { type: 'array', items: { $ref: '#/$defs/tree' } },
  },
  required: ['owner'],
};

function generateObject(random: Random, depth: number): JsonObject {
  // Few names, so that alternatives share them. Two are also keywords.
  const names = ['a', 'default', 'oneOf'].filter(() => random() < 0.8);
  const properties = Object.fromEntries(names.map((name) => [name, generateSchema(random, depth - 1)]));
  return { type: 'object', properties, required: names.filter(() => random() < 0.5) };
}

function generateSchema(random: Random, depth: number): JsonObject {
  if (depth <= 0) return pick(LEAVES, random);
  const object = () => generateObject(random, depth);
  const shapes = [
    () => pick(LEAVES, random),
    object,
    () => ({ ...object(), type: ['object', 'null'] }),
    () => ({ type: 'array', items: object(), minItems: 1, maxItems: 2 }),
    () => ({ type: 'array', prefixItems: [object(), pick(LEAVES, random)], items: false, minItems: 2 }),
    () => ({ type: 'object', additionalProperties: object() }),
    () => ({ [pick(['anyOf', 'oneOf'], random)]: [object(), object()] }),
  ];
  return pick(shapes, random)();
}

test('model / allowed answers / so is every answer with the data of a generated manifest', () => {
  const shares = Array.from({ length: 40 }, (_, seed) => {
    const random = seeded(seed);
    const data = { ...generateObject(random, 2 + (seed % 2)), $defs: { tree: TREE } };
    return assertAccepted(getAnswerForm(createManifest({ data })), 8, random);
  });
  assert.ok(shares.filter((share) => share > 0.5).length > 35, shares.join());
});

test('model / allowed answers / a null is removed only where it stands for an absent property', () => {
  const properties = { owner: { type: ['string', 'null'] }, note: { type: 'string' }, id: { type: 'string' } };
  const form = getAnswerForm(createManifest({ data: { type: 'object', properties, required: ['owner', 'id'] } }));
  const answer = { summary: 'Fine.', findings: [], recommendations: [], confidence: 1 };
  const readData = (id: unknown) => read({ ...answer, data: { owner: null, note: null, id } }, form, 'responses');
  assert.deepEqual(asObject(readData('7')).value, { ...answer, data: { owner: null, id: '7' } });
  assert.equal(asObject(readData(null)).problem, '`data.id` must be a string, not null');
});

test('model / allowed answers / an answer beyond a stated bound is not altered to fit, and the bound is named', () => {
  const suggestion = { path: 'a.ts', line: 1, endLine: 1, replacement: 'x'.repeat(8_001), why: '' };
  const reading = read({ suggestions: [suggestion], notes: '' }, { name: 's', schema: ProposalSchema }, 'messages');
  assert.equal(asObject(reading).problem, '`suggestions[0].replacement` must have at most 8000 characters');
});
