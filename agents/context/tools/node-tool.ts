import { truncateWithCount } from '#lib/truncate.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import type { NodeAccess, ToolContext } from '../task/tool-context.ts';
import { defineTool, type TextResult, type Tool, type ToolOptions } from './tool.ts';
import { formatTextResult } from './tool-result.ts';

/** About 2 500 tokens. Every turn repeats the results before it, and a default budget should last for a dozen. */
export const MAX_NODE_RESULT_CHARS = 8_000;
const MAX_LINE_CHARS = 600;

/** What a tool found. */
interface Report extends Pick<TextResult, 'fields'> {
  /** Untrusted, the most important first. Those at the end are omitted. */
  readonly lines: readonly string[];
  /** Trusted text. */
  readonly notes?: readonly string[];
}

export type NodeToolContext = ToolContext & NodeAccess;

export interface NodeToolOptions<A, More = unknown>
  extends Pick<ToolOptions<A, ToolContext>, 'description' | 'arguments'> {
  /** Names the fence. */
  readonly label: string;
  readonly run: (args: A, context: NodeToolContext & More) => Promise<Report | { readonly refusal: string }>;
}

export const NOT_SERVED = { refusal: 'This node does not have that tool.', isUnreadable: true } as const;

/**
 * Defines a reading tool of the node, whose results and errors are masked and bounded.
 * @param prepare returns the context of one call, whose `redact` masks them
 */
export function defineNodeTool<A>(
  { label, run, ...spec }: NodeToolOptions<A>,
  prepare: (context: NodeToolContext) => NodeToolContext = (same) => same,
): Tool {
  return defineTool({
    ...spec,
    access: 'read',
    run: async (args, toolContext) => {
      if (toolContext.node === undefined) return NOT_SERVED;
      const context = prepare({ ...toolContext, ...toolContext.node });
      const { redact } = context;
      const report = await run(args, context).catch((error: unknown) => {
        throw maskFailure(error, redact);
      });
      if ('refusal' in report) return report;
      return { ...formatReport(label, report, redact), fields: redactJson(report.fields, redact) };
    },
  });
}

/** Masks the error message of a service, which the model will read. */
export function maskFailure(error: unknown, redact: Redact): unknown {
  if (!hasCode(error, 'tool-failed')) return error;
  const { service = '', key = '', problem = '' } = error.facts;
  return new MeshError('tool-failed', { service, key, problem: maskText(String(problem), redact) });
}

/** Call this before truncating, because a partial secret is not recognised. */
export function maskText(text: string, redact: Redact): string {
  return redact(cleanPlain(text).value);
}

function formatReport(label: string, { lines, notes = [] }: Report, redact: Redact): TextResult {
  const shown: string[] = [];
  let room = MAX_NODE_RESULT_CHARS;
  for (const line of lines) {
    const text = truncateWithCount(maskText(line, redact).replaceAll('\n', ' ⏎ '), MAX_LINE_CHARS);
    room -= text.length + 1;
    if (room < 0) break;
    shown.push(text);
  }
  const cut = shown.length < lines.length ? [`Only the first ${shown.length} of ${lines.length} lines fit.`] : [];
  if (shown.length === 0) return { text: ['Nothing was found.', ...notes].join('\n') };
  return { text: formatTextResult(label, shown.join('\n'), redact, [...cut, ...notes]) };
}

/** `2026-01-31T10:00:00Z` */
export function formatTime(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}

/** Joins the parts that are not empty. */
export function joinParts(parts: readonly (string | false | undefined)[], separator = ', '): string {
  return parts.filter(Boolean).join(separator);
}
