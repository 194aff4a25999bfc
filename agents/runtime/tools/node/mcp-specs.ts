import { truncate } from '#lib/truncate.ts';
import { errorMessage } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ToolSpec } from '#roles/ports/models/model.ts';
import { MCP_TOOL_PREFIX, type McpConnection, type McpToolInfo } from '#roles/ports/node-tools.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { type Redact, redactTexts } from '#roles/text/secrets/redact.ts';
import { maskText } from '../../../context/tools/node-tool.ts';
import { mapSubschemas, type PlainSchema, type RepairedSchema, repairSchema } from './mcp-schema.ts';

/** Each turn repeats the description of every tool. */
const MAX_DESCRIPTION_CHARS = 1_000;
/** Above this size, a schema loses details. */
const DETAILED_SCHEMA_CHARS = 4_000;
/** Above this size, it loses nested properties. */
export const MAX_SCHEMA_CHARS = 16_000;
const MAX_ENUM_VALUES = 20;
const SHORT_DESCRIPTION_CHARS = 120;

/** A tool as the model gets it. */
export interface OfferedTool {
  readonly spec: ToolSpec & { readonly parameters: PlainSchema };
  /** How it differs from what the server offers, for people. */
  readonly changes: readonly string[];
}

/** Returns the name that models see. Their APIs take at most 64 letters, digits, `_` and `-`; MCP allows more. */
export function toModelName(server: string, tool: string): string {
  const name = `${MCP_TOOL_PREFIX}${server}__${tool}`;
  if (/^[\w-]{1,64}$/.test(name)) return name;
  return `${name.replaceAll(/[^\w-]/g, '_').slice(0, 57)}_${computeDigest([name], 6)}`;
}

/** Describes all allowed tools, also those that are unavailable: the model should know, and may have called them. */
export async function loadMcpSpecs(servers: readonly McpConnection[], redact: Redact): Promise<ToolSpec[]> {
  return (await Promise.all(servers.map((server) => loadServerSpecs(server, redact)))).flat();
}

async function loadServerSpecs(server: McpConnection, redact: Redact): Promise<ToolSpec[]> {
  const { offered, problem } = await server.listTools().then(
    (tools) => ({ offered: tools, problem: 'its server does not offer it' }),
    (error: unknown) => ({ offered: [], problem: errorMessage(error) }),
  );
  return server.allowed.map((tool) => {
    const info = offered.find(({ name }) => name === tool);
    return (info ? offerTool(server, info, redact) : offerUnavailable(server, tool, maskText(problem, redact))).spec;
  });
}

export function offerTool(server: McpConnection, info: McpToolInfo, redact: Redact): OfferedTool {
  const repaired = repairSchema(info.inputSchema);
  const masked = redactTexts(cleanJson(repaired.schema).value, redact) as PlainSchema;
  const { schema, changes } = shrinkSchema({ ...repaired, schema: masked });
  const json = JSON.stringify(schema);
  if (json.length > MAX_SCHEMA_CHARS)
    return offerUnavailable(server, info.name, `its parameters exceed ${MAX_SCHEMA_CHARS} characters`);
  const approval = server.approval.includes(info.name) ? 'Each call waits until a person approves it. ' : '';
  const text = maskText(approval + info.description, redact) || info.name;
  const description = truncate(text, MAX_DESCRIPTION_CHARS);
  return {
    spec: { name: toModelName(server.name, info.name), description, parameters: JSON.parse(json) },
    changes: description === text ? changes : [...changes, 'truncated the description'],
  };
}

function offerUnavailable(server: McpConnection, tool: string, problem: string): OfferedTool {
  const description = truncate(`Unavailable: ${problem}`, MAX_DESCRIPTION_CHARS);
  const parameters = { type: 'object', properties: {} };
  return { spec: { name: toModelName(server.name, tool), description, parameters }, changes: [description] };
}

interface Reduction {
  readonly change: string;
  /** Applies to a schema that is still longer than this. */
  readonly maxChars: number;
  readonly reduce: (schema: PlainSchema) => PlainSchema;
}

/** The smallest loss first. None removes the name or type of a parameter, or that it is required. */
const REDUCTIONS: readonly Reduction[] = [
  { change: 'shortened long enums and descriptions', maxChars: DETAILED_SCHEMA_CHARS, reduce: shortenTexts },
  { change: 'omitted the descriptions of parameters', maxChars: DETAILED_SCHEMA_CHARS, reduce: omitDescriptions },
  ...[6, 3, 2, 1].map((depth) => ({
    change: `kept only names and types, to depth ${depth}`,
    maxChars: MAX_SCHEMA_CHARS,
    reduce: (schema: PlainSchema) => keepOutline(schema, depth),
  })),
];

function shrinkSchema(repaired: RepairedSchema): RepairedSchema {
  return REDUCTIONS.reduce((before, { change, maxChars, reduce }) => {
    const json = JSON.stringify(before.schema);
    if (json.length <= maxChars) return before;
    const schema = reduce(before.schema);
    return JSON.stringify(schema) === json ? before : { schema, changes: [...before.changes, change] };
  }, repaired);
}

function shortenTexts(schema: PlainSchema): PlainSchema {
  const { description, enum: values = [] } = schema;
  const short = {
    ...mapSubschemas(schema, shortenTexts),
    description: description && truncate(description, SHORT_DESCRIPTION_CHARS),
  };
  if (values.length <= MAX_ENUM_VALUES) return short;
  const examples = `One of ${values.length} values, such as ${JSON.stringify(values.slice(0, 3))}.`;
  return { ...short, enum: undefined, description: `${short.description ?? ''} ${examples}`.trim() };
}

/** Keeps the description at the top, which may say what is required. */
function omitDescriptions(schema: PlainSchema): PlainSchema {
  return mapSubschemas(schema, (inner) => ({ ...omitDescriptions(inner), description: undefined }));
}

function keepOutline(schema: PlainSchema, depth: number): PlainSchema {
  const { type, properties, required, items, anyOf } = schema;
  if (depth > 0)
    return mapSubschemas({ type, properties, required, items, anyOf }, (inner) => keepOutline(inner, depth - 1));
  return { type, items: items && keepOutline(items, 0), anyOf: anyOf?.map((inner) => keepOutline(inner, 0)) };
}
