import { styleText } from 'node:util';
import { asObject, parseJson } from '#lib/json.ts';

/** Fields that are the same for the whole log, or have a fixed position in the line. */
const STANDARD_FIELDS = new Set(['level', 'time', 'pid', 'node', 'msg']);

const COLOURS: Readonly<Record<string, 'yellow' | 'red'>> = { warn: 'yellow', error: 'red', fatal: 'red' };

/**
 * Pretty-prints a JSON log line: `14:05:09 warn cannot reach GitHub retryMs=5000`.
 * @param json anything else is returned as it is
 */
export function formatPrettyLine(json: string): string {
  const parsed = parseJson(json);
  if (parsed === undefined) return json;
  const entry = asObject(parsed);
  const { time, level, msg } = entry;
  const paint = (style: Parameters<typeof styleText>[0], text: string) =>
    styleText(style, text, { stream: process.stderr });
  const facts = Object.entries(entry).filter(([name]) => !STANDARD_FIELDS.has(name));
  const parts = [
    `${paint('dim', formatLocalTime(String(time)))} ${level === 'info' ? '' : `${paint(COLOURS[String(level)] ?? 'dim', String(level))} `}${msg}`,
    ...facts.map(([name, value]) => `${paint('dim', `${name}=`)}${formatValue(value)}`),
  ];
  return `${parts.join('  ')}\n`;
}

function formatLocalTime(time: string): string {
  const date = new Date(time);
  return Number.isNaN(date.getTime()) ? time : date.toTimeString().slice(0, 8);
}

/** For an error, only the message: its stack is in the JSON format. */
function formatValue(value: unknown): string {
  if (typeof value === 'object' && value !== null && 'message' in value) return String(value.message);
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.replaceAll('\n', ' ');
}
