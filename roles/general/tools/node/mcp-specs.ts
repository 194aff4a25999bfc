import type { JsonObject } from '../../../../lib/json.ts';
import { truncateGraphemes } from '../../../../lib/truncate.ts';
import { errorMessage } from '../../../../protocols/errors.ts';
import { computeDigest } from '../../../../protocols/ids.ts';
import type { ToolSpec } from '../../../ports/models/model.ts';
import type { McpConnection } from '../../../ports/node-tools.ts';
import { cleanJson } from '../../../text/markdown/untrusted.ts';
import { type Redact, redactTexts } from '../../../text/secrets/redact.ts';
import { maskText } from './node-tool.ts';

/** Each turn repeats the description of every tool. */
const MAX_DESCRIPTION_CHARS = 1_000;
const MAX_SCHEMA_CHARS = 4_000;
const ANY_OBJECT = { type: 'object', properties: {} };

/** Returns the name that models see. Their APIs take at most 64 letters, digits, `_` and `-`; MCP allows more. */
export function toModelName(server: string, tool: string): string {
  const name = `mcp__${server}__${tool}`;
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
    const approval = server.approval.includes(tool) ? 'Each call waits until a person approves it. ' : '';
    const text = maskText(info === undefined ? `Unavailable: ${problem}` : approval + info.description, redact);
    return {
      name: toModelName(server.name, tool),
      description: truncateGraphemes(text, MAX_DESCRIPTION_CHARS) || tool,
      parameters: info === undefined ? ANY_OBJECT : fitSchema(info.inputSchema, redact),
    };
  });
}

/** Providers reject the whole request for alternatives at the top of a schema. The server validates the arguments. */
function fitSchema(given: JsonObject, redact: Redact): JsonObject {
  const cleaned = redactTexts(cleanJson(given).value, redact) as JsonObject;
  const { $schema: _schema, anyOf: _any, oneOf: _one, allOf: _all, ...schema } = cleaned;
  const isProse = (name: string, value: unknown) => name === 'description' && typeof value === 'string';
  const fitting = [
    JSON.stringify(schema),
    JSON.stringify(schema, (name, value) => (isProse(name, value) ? undefined : value)),
  ].find((text) => text.length <= MAX_SCHEMA_CHARS);
  return { ...ANY_OBJECT, ...JSON.parse(fitting ?? '{}') };
}
