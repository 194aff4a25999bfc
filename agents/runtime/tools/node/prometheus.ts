import * as z from 'zod';
import { readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { asList, isObject } from '#lib/json.ts';
import { defineNodeTool, formatTime, joinParts, NOT_SERVED } from '../../../context/tools/node-tool.ts';

const QuerySchema = z.string().min(1).max(2_000).describe('PromQL');

export const PROMETHEUS_QUERY = defineNodeTool({
  label: 'METRICS',
  description:
    'Evaluates PromQL now, and lists the largest values first. To find metrics: count by (__name__) ({job="…"}).',
  arguments: z.strictObject({ query: QuerySchema }),
  run: async ({ query }, { prometheus, signal }) => {
    if (prometheus === undefined) return NOT_SERVED;
    const { data, warnings } = await prometheus.get('query', { query }, signal);
    if (data.resultType === 'matrix')
      return { refusal: 'The query returns a range vector. Apply a function to it, or use prometheus_range.' };
    if (data.resultType !== 'vector')
      return { lines: [...formatWarnings(warnings), String(toSample(data.result).text)] };
    const series = readObjects(data, 'result').map((each) => {
      const { value, text } = toSample(each.value ?? each.histogram);
      return { labels: readObject(each, 'metric'), rank: value, text: each.histogram ? `histogram of ${text}` : text };
    });
    return { lines: [...formatWarnings(warnings), ...formatSeries(series)] };
  },
});

/** Values that are shown of a series. */
const SHOWN_STEPS = 20;
/** Values that are read for each one shown, so that the extremes include short peaks. */
const STEPS_PER_SHOWN = 6;
export const MAX_RANGE_MINUTES = 43_200;

export const PROMETHEUS_RANGE = defineNodeTool({
  label: 'METRICS',
  description: 'Evaluates PromQL over the last minutes, to see when something began.',
  arguments: z.strictObject({
    query: QuerySchema,
    minutes: z.int().min(1).max(MAX_RANGE_MINUTES).optional().describe('Default: 60.'),
  }),
  run: async ({ query, minutes = 60 }, { prometheus, signal, now }) => {
    if (prometheus === undefined) return NOT_SERVED;
    const shownStep = (minutes * 60) / SHOWN_STEPS;
    const step = shownStep / STEPS_PER_SHOWN;
    const end = Math.floor(now() / 1_000);
    const start = end - minutes * 60;
    const range = { query, start: String(start), end: String(end), step: String(step) };
    const { data, warnings } = await prometheus.get('query_range', range, signal);
    const series = readObjects(data, 'result').map((each) => {
      const samples = [...asList(each.values), ...asList(each.histograms)].map(toSample);
      // Some servers move the times to multiples of the step.
      const byStep = new Map(samples.map(({ time, text }) => [Math.ceil((time - start) / shownStep), text]));
      const shown = Array.from({ length: SHOWN_STEPS + 1 }, (_, at) => byStep.get(at) ?? '-');
      const sorted = samples.filter(({ value }) => !Number.isNaN(value)).sort((a, b) => a.value - b.value);
      const [min, max] = [sorted[0], sorted.at(-1)];
      const extremes = min && max && `min ${min.text}, max ${max.text} at ${formatTime(max.time * 1_000)}`;
      const text = joinParts([
        each.histograms !== undefined && 'counts of a histogram',
        extremes,
        `values ${shown.join(' ')}`,
      ]);
      return { labels: readObject(each, 'metric'), rank: max?.value ?? Number.NaN, text };
    });
    const times = `from ${formatTime(start * 1_000)} to ${formatTime(end * 1_000)}`;
    return {
      lines: [...formatWarnings(warnings), ...formatSeries(series)],
      notes: [`One value every ${shownStep} s ${times}; - means no data.`],
    };
  },
});

const STATES = ['firing', 'pending'];

export const PROMETHEUS_RULES = defineNodeTool({
  label: 'METRICS',
  description: 'Lists alerting and recording rules with their expressions, firing ones first.',
  arguments: z.strictObject({ name: z.string().max(200).optional().describe('A name, or part of one.') }),
  run: async ({ name = '' }, { prometheus, signal }) => {
    if (prometheus === undefined) return NOT_SERVED;
    const read = async (parameters: Readonly<Record<string, string>>) => {
      const { data, warnings } = await prometheus.get('rules', parameters, signal);
      const all = readObjects(data, 'groups').flatMap((group) => readObjects(group, 'rules'));
      return {
        warnings,
        rules: all.filter((rule) => readText(rule, 'name').toLowerCase().includes(name.toLowerCase())),
      };
    };
    // All rules together can exceed the limit of a response, and the server selects only by whole names.
    const named = name === '' ? undefined : await read({ 'rule_name[]': name });
    const { rules, warnings } = named?.rules.length ? named : await read({});
    const rank = (rule: JsonObject) => {
      const at = STATES.indexOf(readText(rule, 'state'));
      return at >= 0 ? at : STATES.length + Number(readText(rule, 'lastError') === '');
    };
    rules.sort((a, b) => rank(a) - rank(b));
    return { lines: [...formatWarnings(warnings), ...rules.flatMap(formatRule)] };
  },
});

const MAX_ALERTS_PER_RULE = 3;

function formatRule(rule: JsonObject): string[] {
  const alerts = readObjects(rule, 'alerts');
  const error = readText(rule, 'lastError');
  const state = joinParts([
    readText(rule, 'state') || 'recording',
    alerts.length > 0 && `${alerts.length} active`,
    Number(rule.duration) > 0 && `for ${rule.duration} s`,
    error && `fails with ${error}`,
  ]);
  return [
    `${rule.name} (${state}) ${readText(rule, 'query').replaceAll(/\s+/g, ' ')}`,
    ...alerts.slice(0, MAX_ALERTS_PER_RULE).map((alert) => {
      const { alertname: _, ...labels } = readObject(alert, 'labels');
      const since = readText(alert, 'activeAt').replace(/\.\d+/, '');
      return ` since ${since}, value ${toSample([0, alert.value]).text} ${formatLabels(labels)}`;
    }),
  ];
}

interface Sample {
  /** Seconds. */
  readonly time: number;
  readonly value: number;
  readonly text: string;
}

/** @param pair `[time, "value"]`, or a time and a native histogram, which is shown as its count */
function toSample(pair: unknown): Sample {
  const [time, sample] = asList(pair);
  const given = isObject(sample) ? sample.count : sample;
  const value = Number(String(given).replace('Inf', 'Infinity'));
  // Times and counts keep all their digits.
  const rounded = Math.abs(value) >= 1_000 ? Math.round(value) : Number(value.toPrecision(4));
  return { time: Number(time), value, text: String(Number.isFinite(value) ? rounded : given) };
}

interface Series {
  readonly labels: JsonObject;
  readonly rank: number;
  readonly text: string;
}

/** Shows common labels once. The value comes first, because long lines are truncated. */
function formatSeries(series: readonly Series[]): string[] {
  const candidates = series.length > 1 ? Object.entries(series[0]?.labels ?? {}) : [];
  const shared = Object.fromEntries(
    candidates.filter(([name, value]) => series.every(({ labels }) => labels[name] === value)),
  );
  const toRank = ({ rank }: Series) => (Number.isNaN(rank) ? Number.NEGATIVE_INFINITY : rank);
  const lines = series
    .toSorted((a, b) => toRank(b) - toRank(a) || 0)
    .map(({ labels, text }) => {
      const own = Object.entries(labels).filter(([name]) => !Object.hasOwn(shared, name));
      return `${text} ${formatLabels(Object.fromEntries(own))}`;
    });
  return Object.keys(shared).length === 0 ? lines : [`all ${series.length} have ${formatLabels(shared)}`, ...lines];
}

function formatLabels({ __name__: metric = '', ...labels }: JsonObject): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return `${metric}{${pairs.join(', ')}}`;
}

const MAX_WARNINGS = 3;

/** Warnings report, for example, that a result is incomplete. */
function formatWarnings(warnings: readonly string[]): string[] {
  const more = warnings.length > MAX_WARNINGS ? [`${warnings.length - MAX_WARNINGS} more warnings`] : [];
  return [...warnings.slice(0, MAX_WARNINGS).map((warning) => `warning: ${warning}`), ...more];
}
