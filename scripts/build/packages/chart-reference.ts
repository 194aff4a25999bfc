// Renders the descriptions of chart-values.ts for Helm and for the manual.
import { stringify } from 'yaml';
import * as z from 'zod';
import { inlineCode, renderTable } from '../../../daemon/node/config/markdown.ts';
import { getAtPath } from '../../../protocols/settings/tree.ts';
import { ChartValuesSchema, DEFAULT_VALUES, UNCHECKED_VALUES } from './chart-values.ts';

type Schema = z.core.JSONSchema.JSONSchema;

interface Value {
  readonly path: readonly string[];
  /** Empty for a group of other values. */
  readonly type: string;
  /** Markdown. */
  readonly fallback: string;
  readonly description: string;
}

const SCHEMA: Schema = z.toJSONSchema(ChartValuesSchema, { target: 'draft-7', io: 'input' });
const COMMENT_COLUMNS = 118;
const TYPE_NAMES: Readonly<Record<string, string>> = { object: 'map', array: 'list' };

const INTRODUCTION =
  'docs/kubernetes.md describes how to install this chart. `mindmesh init --helm FILE` writes a complete file of values. For other values, docs/kubernetes.md#what-a-helm-upgrade-keeps lists what an upgrade keeps.';

export function renderValuesSchema(): string {
  const unchecked = Object.fromEntries(UNCHECKED_VALUES.map((name) => [name, {}]));
  const schema = { ...SCHEMA, properties: { ...SCHEMA.properties, ...unchecked } };
  // Strict validators reject unknown keywords.
  return JSON.stringify(schema, (key, value) => (key === 'fallback' ? undefined : inlineNull(value)), 2);
}

/** Rewrites "X or null" without `anyOf`, for which Helm would list the failure of each alternative. */
function inlineNull(schema: Schema | null): object | null {
  const [usual, other, ...more] = schema?.anyOf ?? [];
  if (typeof usual?.type !== 'string' || other?.type !== 'null' || more.length > 0) return schema;
  return {
    ...schema,
    ...usual,
    anyOf: undefined,
    type: [usual.type, 'null'],
    enum: usual.enum && [...usual.enum, null],
  };
}

/** Returns values.yaml. The comment of a group describes its values, because most of them are unset. */
export function renderValuesFile(): string {
  const values = listValues(SCHEMA, []);
  const blocks = Object.entries(DEFAULT_VALUES).map(([name, content]) => {
    const comments = values.filter(({ path }) => path[0] === name).map(renderComment);
    return [...comments, stringify({ [name]: content }, { version: '1.1' })].join('');
  });
  return [wrapComment(INTRODUCTION, ''), ...blocks].join('\n');
}

export function renderReadme(): string {
  return `# mindmesh\n\n${INTRODUCTION}\n\n## Values\n\n${renderValuesTable()}\n`;
}

export function renderValuesTable(): string {
  const rows = listValues(SCHEMA, []).map(({ path, type, fallback, description }) => [
    inlineCode(path.join('.')),
    type,
    type === '' ? '' : fallback || formatDefault(getAtPath(DEFAULT_VALUES, path)),
    description,
  ]);
  return renderTable(['Value', 'Type', 'Default', 'Meaning'], rows);
}

/** @throws Error if a value has no description */
function listValues(parent: Schema, parentPath: readonly string[]): Value[] {
  return Object.entries(parent.properties as Record<string, Schema>).flatMap(([name, schema]) => {
    const path = [...parentPath, name];
    const { description = '', fallback = '' } = schema;
    const value = { path, description, fallback: String(fallback) };
    if (schema.properties !== undefined && !schema.additionalProperties) {
      return [...(description === '' ? [] : [{ ...value, type: '' }]), ...listValues(schema, path)];
    }
    if (description === '')
      throw new Error(`the value ${path.join('.')} has no description: add one in chart-values.ts`);
    return [{ ...value, type: formatType(schema) }];
  });
}

/** Of several alternatives, the first is the usual one; the others are ways to write `off`. */
function formatType(schema: Schema): string {
  const [usual] = schema.anyOf ?? [];
  if (usual !== undefined) return formatType(usual);
  const [type = ''] = [schema.type ?? []].flat();
  return schema.enum?.map((choice) => inlineCode(String(choice))).join(', ') ?? TYPE_NAMES[type] ?? type;
}

function formatDefault(value: unknown): string {
  const yaml = stringify(value ?? '', { collectionStyle: 'flow', lineWidth: 0 }).trim();
  return ['""', '{}', '[]'].includes(yaml) ? 'none' : inlineCode(yaml);
}

function renderComment({ path, type, fallback, description }: Value): string {
  const text = fallback === '' ? description : `${description} Default: ${fallback}.`;
  return path.length === 1
    ? wrapComment(text, '')
    : wrapComment(`${path.slice(1).join('.')}${type && ` (${type.replaceAll('`', '')})`}: ${text}`, '  ');
}

function wrapComment(text: string, hangingIndent: string): string {
  const lines = text.match(new RegExp(`\\S.{0,${COMMENT_COLUMNS - hangingIndent.length - 1}}(?= |$)`, 'g')) ?? [];
  return `# ${lines.join(`\n# ${hangingIndent}`)}\n`;
}
