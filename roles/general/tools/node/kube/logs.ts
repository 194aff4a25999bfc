import * as z from 'zod';
import type { JsonObject } from '../../../../../lib/json.ts';
import { plural } from '../../../../../lib/plural.ts';
import type { Redact } from '../../../../text/secrets/redact.ts';
import { stripTerminalCodes } from '../../../../text/terminal-codes.ts';
import { readNumber, readObjects, readText } from '../fields.ts';
import { defineNodeTool, maskText, NOT_SERVED } from '../node-tool.ts';
import { NameSchema, NamespaceSchema } from './arguments.ts';
import { listContainerStatuses } from './summaries.ts';

const DEFAULT_LINES = 100;
/** Always read: for `contains`, for repeated lines, and because a secret may begin before the lines that are shown. */
const READ_LINES = 2_000;

export const KUBE_LOGS = defineNodeTool({
  label: 'LOG',
  description: 'Reads the end of the log of a container.',
  arguments: z.strictObject({
    namespace: NamespaceSchema,
    pod: NameSchema,
    container: NamespaceSchema.optional().describe('Default: the failing one.'),
    previous: z.boolean().optional().describe('The log before its last restart, which shows why it crashed.'),
    lines: z.int().min(1).max(READ_LINES).optional().describe(`Default: ${DEFAULT_LINES}.`),
    contains: z.string().max(200).optional().describe(`Filters the last ${READ_LINES} lines by this text.`),
  }),
  run: async ({ namespace, pod, previous = false, lines = DEFAULT_LINES, contains = '', ...wanted }, context) => {
    const { cluster, signal, redact } = context;
    if (cluster === undefined) return NOT_SERVED;
    const object = await cluster.get({ resource: 'pods', namespace, name: pod }, signal);
    const containers = [...readObjects(object, 'spec.containers'), ...readObjects(object, 'spec.initContainers')];
    const names = containers.map((each) => readText(each, 'name'));
    const container = wanted.container ?? findFailingContainer(object) ?? names[0] ?? '';
    const log = await cluster.readLog({ namespace, pod, container, previous, lines: READ_LINES }, signal);
    // Searched after masking, or a secret could be guessed letter by letter.
    const matching = maskLog(log.items, redact).filter(({ text }) =>
      text.toLowerCase().includes(contains.toLowerCase()),
    );
    const shown = collapseRepeats(matching).toReversed();
    const restarts = readNumber(
      listContainerStatuses(object).find(({ name }) => name === container),
      'restartCount',
    );
    const notes = [
      names.length > 1 && `The log of ${container}. The Pod has the containers ${names.join(', ')}.`,
      restarts > 0 &&
        !previous &&
        `The container restarted ${plural(restarts, 'time')}. Set previous to read the log before the last restart.`,
      shown.length > lines && `The last ${lines} of ${shown.length} lines.`,
      (log.cut || log.items.length >= READ_LINES) && `Only the last ${log.items.length} lines were read.`,
    ];
    return { lines: shown.slice(0, lines), isReversed: true, notes: notes.filter((note) => note !== false) };
  },
});

/** Init containers come first, because the others wait while one of them fails. */
function findFailingContainer(pod: JsonObject): string | undefined {
  const statuses = listContainerStatuses(pod);
  const failing =
    statuses.find((status) => status.ready !== true) ??
    statuses.find((status) => readNumber(status, 'restartCount') > 0);
  return failing && readText(failing, 'name');
}

interface LogLine {
  readonly time: string;
  readonly text: string;
}

const TIMESTAMPED_LINE = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:\d\d) (.*)$/s;

/** Masks the log as one text without times and colours, which would split a secret. */
function maskLog(lines: readonly string[], redact: Redact): LogLine[] {
  if (lines.length === 0) return [];
  const parsed = lines.map((line) => {
    const [, second = '', zone = '', text = line] = TIMESTAMPED_LINE.exec(line) ?? [];
    return { time: second + zone, text: stripTerminalCodes(text).trimEnd() };
  });
  const masked = maskText(parsed.map(({ text }) => text).join('\n'), redact).split('\n');
  return masked.map((text, at) => ({ time: parsed[at]?.time ?? '', text }));
}

function collapseRepeats(lines: readonly LogLine[]): string[] {
  let count = 0;
  return lines.flatMap(({ time, text }, at) => {
    count += 1;
    if (lines[at + 1]?.text === text) return [];
    const line = `${time}${count > 1 ? ` (×${count})` : ''} ${text}`.trimStart();
    count = 0;
    return [line];
  });
}
