import type { FileRule } from '../work/route.ts';
import { chooseOutput, hasReplyLabels, isCampaign, listEvents } from './build-general.ts';
import { type Definitions, type NeededFeature, ROUTES_FILE } from './definitions.ts';
import type { FrontMatter } from './general-schema.ts';

/** compat: 0.2.0 rejects these settings. */
const AUTOMATION_SETTINGS: ReadonlySet<string> = new Set([
  'when.command',
  'the event manual',
  'the output issue',
  'the output pull-request',
  'the tool list_issues',
  'the tool list_pulls',
  'the tool list_commits',
]);

/** Returns the newest feature that a general needs. Defaults do not count, because each node fills in its own. */
export function findNeededFeature(
  { when, output, labels, endpoint, tools = [] }: FrontMatter,
  routes: readonly FileRule[],
): NeededFeature | undefined {
  if (endpoint !== undefined) return { feature: 'endpoints', setting: '`endpoint`' };
  if (hasReplyLabels({ output: output ?? chooseOutput(listEvents(when)), labels, tools }))
    return { feature: 'replyLabels', setting: '`labels` beside a reply' };
  const written = [
    ...Object.keys(when).map((key) => `when.${key}`),
    ...(when.events ?? []).map((event) => `the event ${event}`),
    `the output ${output}`,
    ...tools.map((tool) => `the tool ${tool}`),
  ];
  const setting = written.find((each) => AUTOMATION_SETTINGS.has(each));
  if (setting !== undefined) return { feature: 'automations', setting };
  return isCampaign(when)
    ? { feature: 'automations', setting: 'a schedule on repositories' }
    : findRouteFeature(routes);
}

export function listNeededFeatures({
  generals,
  routes,
  reviews,
}: Definitions): (NeededFeature & { readonly file: string })[] {
  const defaults = reviews && ({ feature: 'reviewDefaults', setting: '`reviews`' } as const);
  const files = [{ file: ROUTES_FILE, needs: defaults ?? findRouteFeature(routes) }, ...generals];
  return files.flatMap(({ file, needs }) => (needs === undefined ? [] : { file, ...needs }));
}

function findRouteFeature(routes: readonly FileRule[]): NeededFeature | undefined {
  const selectsAlerts = routes.some(({ match, incidents }) => (match?.alertLabels ?? incidents) !== undefined);
  return selectsAlerts ? { feature: 'alertSelection', setting: 'alert labels or `incidents`' } : undefined;
}
