import type { JSONRPCMessage } from '@modelcontextprotocol/client';
import { asObject, isObject, type JsonObject } from '#lib/json.ts';

/**
 * Reduces a list of tools to the allowed ones, in a form that the SDK accepts: it rejects the whole list for one invalid
 * tool. Other messages are returned unchanged.
 */
export function repairToolList<M extends JSONRPCMessage>(message: M, allowed: readonly unknown[]): M {
  const result = asObject(asObject(message).result);
  if (!Array.isArray(result.tools)) return message;
  const tools = result.tools.map(asObject).filter(({ name }) => allowed.includes(name));
  return { ...message, result: { ...result, tools: tools.map(repairTool) } };
}

/** Omits the output schema, because the SDK would discard a result that deviates from it, which a model can still read. */
function repairTool({ name, description, inputSchema, annotations }: JsonObject): JsonObject {
  const schema = asObject(inputSchema);
  return {
    name,
    description: typeof description === 'string' ? description : '',
    inputSchema: isValidAtTop(schema) ? schema : { ...pickDefinitions(schema), type: 'object', allOf: [schema] },
    annotations: asObject(annotations).readOnlyHint === false ? { readOnlyHint: false } : {},
  };
}

function isValidAtTop({ type, $schema = '', properties = {}, required = [] }: JsonObject): boolean {
  const hasProperties = isObject(properties) && Object.values(properties).every(isObject);
  const hasNames = Array.isArray(required) && required.every((name) => typeof name === 'string');
  return type === 'object' && typeof $schema === 'string' && hasProperties && hasNames;
}

/** References are relative to the top of a schema. */
function pickDefinitions({ $defs = {}, definitions = {} }: JsonObject): JsonObject {
  return { $defs, definitions };
}
