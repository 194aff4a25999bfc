import * as z from 'zod';
import { errorMessage } from '#protocols/errors.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { defineKindSchema, NameSchema, NamespaceSchema } from './arguments.ts';
import { defineKubeTool } from './kube-tool.ts';
import { parseTimestamp } from './logs/masked-lines.ts';
import { reportFindings } from './logs/report.ts';
import { LogSearch } from './logs/search.ts';
import { findSources, WORKLOAD_KINDS } from './logs/sources.ts';

const DEFAULT_CONTEXT = 2;
const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: MINUTE_MS, h: HOUR_MS, d: DAY_MS };
const AGE = /^(?:\d{1,6}[smhd]){1,4}$/;

const TimeSchema = z
  .string()
  .refine(
    (text) => AGE.test(text) || z.iso.datetime({ offset: true }).safeParse(text).success,
    'must be a time like 2026-01-31T10:00:00Z, or an age like 15m',
  );

const PatternSchema = z
  .string()
  .max(500)
  .superRefine((text, context) => {
    try {
      compilePattern(text);
    } catch (error) {
      context.addIssue(
        `must be a regular expression (${errorMessage(error).split(': ').at(-1)}); set contains for plain text`,
      );
    }
  });

const WorkloadSchema = z.object({ resource: defineKindSchema(WORKLOAD_KINDS), name: NameSchema });

export const KUBE_LOGS = defineKubeTool({
  label: 'LOG',
  description:
    'Searches logs of a pod, a workload, a selector, or else all workloads of the namespace. Without a pattern, shows the frequent, new and rare kinds of lines, and the last lines.',
  arguments: z.strictObject({
    namespace: NamespaceSchema,
    pod: NameSchema.optional(),
    workload: z.string().max(500).optional().describe('Like deployment/api or job/backup.'),
    selector: z.string().max(500).optional().describe('Like app=api.'),
    container: NamespaceSchema.optional().describe('Default: all in a search, otherwise the failing one.'),
    previous: z.boolean().optional().describe('The log before its last restart, which shows why it crashed.'),
    since: TimeSchema.optional().describe('RFC 3339, or an age like 15m.'),
    until: TimeSchema.optional(),
    pattern: PatternSchema.optional().describe('Regular expression; ignores case.'),
    contains: z.string().max(500).optional().describe('Like pattern, but plain text.'),
    exclude: PatternSchema.optional().describe('Regular expression for lines to skip.'),
    context: z
      .int()
      .min(0)
      .max(50)
      .optional()
      .describe(`Lines around each match, besides its stack trace. Default: ${DEFAULT_CONTEXT}.`),
    lines: z.int().min(1).max(2_000).optional().describe('The most lines or matches to show.'),
  }),
  run: async (args, { cluster, signal, redact, now }) => {
    const { pod, selector, pattern, contains, exclude, context, lines, previous = false } = args;
    if ([pod, args.workload, selector].filter(Boolean).length > 1)
      return { refusal: 'Set at most one of pod, workload and selector.' };
    const workload = args.workload ? parseWorkload(args.workload) : undefined;
    if (args.workload && !workload)
      return {
        refusal: `Write workload as KIND/NAME, with one of ${WORKLOAD_KINDS.join(', ')}. For others, set selector.`,
      };
    const since = args.since ? parseTime(args.since, now()) : 0;
    // A time without a fraction stands for its whole second, as in results.
    const until = args.until ? parseTime(args.until, now()) + (args.until.includes('.') ? 0 : 999_999) : Infinity;
    if (since > until) return { refusal: 'Set since to a time before until.' };

    const patterns = [pattern, contains && RegExp.escape(contains)].flatMap((text) =>
      text ? compilePattern(text) : [],
    );
    const isSearch = patterns.length > 0;
    const { sources, notes } = await findSources(
      { ...args, workload, previous, readsAll: isSearch, hasUntil: until !== Infinity, now: now() },
      cluster,
      signal,
    );
    if (sources.length === 0) return { lines: [], notes };
    const filter = {
      patterns,
      exclude: exclude ? compilePattern(exclude) : undefined,
      since,
      until,
      context: isSearch ? (context ?? DEFAULT_CONTEXT) : 0,
    };
    const findings = await new LogSearch(filter, { cluster, redact, signal }).run(sources);
    if (findings === undefined)
      return {
        refusal: 'The regular expression takes too long. Avoid nested repetition, and replace .* with .{0,100}.',
      };
    if (findings.logs.every(({ failure }) => failure !== undefined)) throw findings.logs[0]?.failure;
    const report = reportFindings(findings, { isSearch, lines, context });
    return { lines: report.lines, notes: [...notes, ...report.notes] };
  },
});

/** Drops what models add from habit: `(?i)` is invalid here, and a leading `.*` makes a search quadratic. */
function compilePattern(text: string): RegExp {
  return new RegExp(text.replace(/^(?:\(\?i\))?(?:\^?\.\*\??)?/, ''), 'i');
}

function parseWorkload(text: string): z.infer<typeof WorkloadSchema> | undefined {
  const [, resource = 'deployments', name] = /^(?:(\w+)\/)?(.*)$/.exec(text) ?? [];
  return WorkloadSchema.safeParse({ resource, name }).data;
}

/** Returns microseconds. */
function parseTime(text: string, now: number): number {
  if (!AGE.test(text)) return parseTimestamp(text);
  const parts = [...text.matchAll(/(\d+)(\D)/g)];
  return (
    parts.reduce((time, [, count, unit = '']) => time - Number(count) * (UNIT_MS[unit] ?? 0), Math.floor(now)) * 1000
  );
}
