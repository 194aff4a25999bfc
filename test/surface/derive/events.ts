import { buildRouteViews } from '../../../operator/views/views.ts';
import { UNROUTED_GENERAL } from '../../../protocols/generals.ts';
import { GITHUB_EVENTS, type KindRule } from '../../../roles/aggregator/github/events.ts';
import type { Area } from '../area.ts';

/** How events of GitHub are named here, and which generals get them by default: people's rules rely on both. */
export function eventsArea(): Area {
  const kinds = Object.entries(GITHUB_EVENTS).map(([event, { actions = {}, otherwise }]) => [
    event,
    Object.fromEntries(
      [...Object.entries(actions), ['*', otherwise] as const].map(([name, rule]) => [name, wordOf(rule)]),
    ),
  ]);
  const routes = buildRouteViews([], UNROUTED_GENERAL).map(({ name, match, generals, strategy, priority }) => [
    name,
    { match, generals: generals.join(), strategy, priority },
  ]);
  return { facts: { kinds: Object.fromEntries(kinds), routes: Object.fromEntries(routes) } };
}

function wordOf(rule: KindRule): string {
  return typeof rule === 'string' ? rule : 'as the payload says';
}
