import { SOURCES } from '#protocols/names.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { usageError } from '../../args.ts';
import type { InitContext } from './context.ts';
import type { Changes } from './edit-yaml.ts';
import { planRoutes, replanRoutes } from './unused-routes.ts';

const DEFAULT_EFFECTS = 'comments,reviews,checks';

export interface EffectChoice {
  /** State of each switch. */
  readonly switches: Readonly<Record<string, string>>;
  /** Includes the routing of a new configuration, and the matching routes. Only valid together with a credential. */
  readonly changes: Changes;
}

/** An already connected node keeps its effects, unless `--effects` is given. */
export async function chooseEffects(
  { args, questions }: InitContext,
  settings: Settings,
  isConnected: boolean,
): Promise<EffectChoice> {
  const { offline: _, ...current } = settings.effects;
  if (isConnected && args.effects === undefined) return { switches: current, changes: {} };
  const names = Object.keys(current);
  const chosen = await questions.ask({
    option: 'effects',
    text: `Allow the mesh to write (all, none, or any of ${names.join(', ')})`,
    fallback: DEFAULT_EFFECTS,
    parse: (answer) => parseEffects(answer, names),
  });
  const toggled = Object.entries(current)
    .filter(([name, state]) => chosen.includes(name) === (state === 'off'))
    .map(([name, state]) => [name, state === 'off' ? 'on' : 'off'] as const);
  const switches = { ...current, ...Object.fromEntries(toggled) };
  const routes =
    isConnected || isInUse(settings)
      ? replanRoutes(settings, current, switches)
      : {
          'routing.reviewers': settings.routing.reviewers ?? 'one',
          'reviews.drafts': settings.reviews.drafts ?? false,
          'issues.rereadOn': 'mentions',
          ...planRoutes(switches),
        };
  return {
    switches,
    changes: { ...Object.fromEntries(toggled.map(([name, state]) => [`effects.${name}`, state])), ...routes },
  };
}

/** Whether the configuration already receives or routes events other than alerts, although it has no forge credential. */
export function isInUse({ routes, routing, ingest, runs }: Settings): boolean {
  const hasSource = SOURCES.some(
    (source) => source !== 'alertmanager' && source !== 'grafana' && ingest[source].secrets.length > 0,
  );
  return hasSource || routes.length > 0 || runs.length > 0 || !routing.defaults;
}

function parseEffects(answer: string, names: readonly string[]): readonly string[] {
  if (answer === 'all') return names;
  if (answer === 'none') return [];
  const chosen = answer.split(/[\s,]+/).filter(Boolean);
  const unknown = chosen.find((name) => !names.includes(name));
  if (unknown !== undefined) throw usageError(`unknown effect ${unknown}: expected any of ${names.join(', ')}`);
  return chosen;
}
