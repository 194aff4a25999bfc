import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { truncateWithCount } from '#lib/truncate.ts';
import { hasCode } from '#protocols/errors.ts';
import { computeDigest } from '#protocols/ids.ts';
import { buildActionRecord } from '#roles/general/workflow/actions.ts';
import { requireApproval } from '#roles/general/workflow/ask-approval.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import type { McpConnection } from '#roles/ports/node-tools.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import { redactJsonText } from '#roles/text/secrets/redact.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import type { ToolRefusal } from '../../../context/task/tool-refusal.ts';
import { MAX_NODE_RESULT_CHARS, maskFailure, maskText } from '../../../context/tools/node-tool.ts';
import { parseArguments, type TextResult } from '../../../context/tools/tool.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { toModelName } from './mcp-specs.ts';

type McpOutcome = TextResult | ToolRefusal | Wait;

interface McpTool {
  readonly hasEffect: boolean;
  /** @param raw the arguments as written by the model */
  run(raw: string): Promise<McpOutcome>;
}

interface McpCall {
  readonly server: McpConnection;
  readonly tool: string;
  readonly args: JsonObject;
}

/** Returns the servers whose tools a task may call. */
export function listMcpServers({ allowed, toolContext }: StepContext): readonly McpConnection[] {
  return allowed.includes('mcp') ? (toolContext.node?.mcp ?? []) : [];
}

/** Returns their allowed tools, by the names that the model sees. */
export function listMcpTools(step: StepContext): ReadonlyMap<string, McpTool> {
  const tools = listMcpServers(step).flatMap((server) =>
    server.allowed.map((tool): [string, McpTool] => {
      const hasEffect = server.approval.includes(tool);
      const run = async (raw: string): Promise<McpOutcome> => {
        const args = parseArguments(raw);
        if (args === undefined) return { refusal: 'the arguments are not a JSON object' };
        const call = { server, tool, args };
        if (hasEffect) return callWithApproval(call, step);
        const { text, isError } = await callTool(call, step);
        return { text: fence(text, step), isUnreadable: isError };
      };
      return [toModelName(server.name, tool), { hasEffect, run }];
    }),
  );
  return new Map(tools);
}

/** Returns the masked result. */
async function callTool({ server, tool, args }: McpCall, { task, toolContext: { redact } }: StepContext) {
  const { text, isError } = await server.call(tool, args, task.signal).catch((error: unknown) => {
    throw maskFailure(error, redact);
  });
  const masked = redactJsonText(cleanPlain(text).value, redact);
  return { text: isError ? `The tool reports an error: ${masked}` : masked, isError };
}

function fence(text: string, { toolContext }: StepContext): string {
  return formatTextResult('MCP', text, toolContext.redact, [], MAX_NODE_RESULT_CHARS);
}

/** An approver must be able to read all arguments. */
const MAX_APPROVED_CHARS = 4_000;
/** Fits into the record of an action. */
const MAX_RECORDED_CHARS = 3_000;
const UNKNOWN_OUTCOME =
  'It is unknown whether the call took effect, and it is not repeated. Mention this in your answer.';

/**
 * MCP has no idempotency keys, so a call is made at most once: its start is recorded before, and its result after. An
 * approval holds for one task on one node, because another node may not have those records yet.
 */
async function callWithApproval(call: McpCall, step: StepContext): Promise<McpOutcome> {
  const { task, parts, toolContext } = step;
  const { redact } = toolContext;
  const { self } = parts;
  const args = JSON.stringify(call.args);
  if (args.length > MAX_APPROVED_CHARS) return { refusal: `The arguments exceed ${MAX_APPROVED_CHARS} characters.` };
  const tool = toModelName(call.server.name, call.tool);
  const name = computeDigest([tool, args], 20);
  const record = (type: string, more: object = {}) => {
    const action = { type, name, payload: { tool, arguments: args, ...more } };
    return buildActionRecord(action, task, { at: parts.runtime.wall(), redact });
  };
  const [started, ended] = [record('tool-started'), record('tool-ended')];
  if (started === undefined || ended === undefined) return { refusal: 'This task cannot wait for an approval.' };
  const earlier = getRow(parts.tables, 'agent_actions', ended.actionId);
  if (earlier !== undefined) return { text: fence(readText(earlier.payload, 'result'), step), wrote: true };
  if (getRow(parts.tables, 'agent_actions', started.actionId)) return { text: UNKNOWN_OUTCOME, wrote: true };

  const what = `${call.tool} of the MCP server ${call.server.name} in ${self.cluster}: ${redact(args)}`;
  const textHash = computeDigest([started.eventId, started.slot, self.peer, tool, args]);
  const decision = await requireApproval({ name: `mcp-${name}`, what, textHash }, task, parts);
  if ('wait' in decision) return decision;
  const { verdict, by, reason } = decision;
  if (verdict !== 'approved') return { refusal: redact(`${by} denied the request${reason ? `: ${reason}` : ''}`) };

  await parts.journal.append(started);
  try {
    const result = truncateWithCount((await callTool(call, step)).text, MAX_RECORDED_CHARS);
    await parts.journal.append(record('tool-ended', { result }) ?? ended);
    return { text: fence(result, step), wrote: true };
  } catch (error) {
    if (task.signal.aborted || !hasCode(error, 'tool-failed')) throw error;
    return { text: `${UNKNOWN_OUTCOME}\n${fence(maskText(error.message, redact), step)}`, wrote: true };
  }
}
