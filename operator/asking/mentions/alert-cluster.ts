import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';

/** The default titles of Alertmanager and Grafana, which PagerDuty repeats, list the labels' values without names. */
const DEFAULT_TITLE = /\[(?:FIRING:\d[^\]\n]{0,30}|RESOLVED)\] (.*)/;

/** Returns the clusters among `served` that the text of another tool's alert names. */
export function readAlertClusters(
  text: string,
  served: readonly string[],
  label: string = DEFAULT_CLUSTER_LABEL,
): readonly string[] {
  // As in `cluster = eu`, `cluster="eu"` and `*Cluster:* eu`. The address `cluster:eu` counts only where it is typed.
  const named = new RegExp(
    `(?<![\\w-])${RegExp.escape(label)}[*\`"]{0,2}(?: ?=|:[*\`]{0,2}\\s)[\\s*\`"']{0,9}([\\w.-]*\\w)`,
    'gi',
  );
  const values = [...text.matchAll(named)].map(([, value = '']) => value);
  if (values.length > 0) return values.filter((value) => served.includes(value));
  const words = DEFAULT_TITLE.exec(text)?.[1]?.split(/[\s()*]+/) ?? [];
  const found = [...new Set(words)].filter((word) => served.includes(word));
  // With two, one may be the value of another label.
  return found.length === 1 ? found : [];
}
