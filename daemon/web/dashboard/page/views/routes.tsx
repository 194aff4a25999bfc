import type { RouteView } from '#protocols/api/operator.ts';
import {
  groupRoutes,
  listDetails,
  listIntroduction,
  searchRoutes,
  selectRoutesTo,
} from '#protocols/display/route-text.ts';
import { ConcernCard } from '../parts/concern-card.tsx';
import { Facts } from '../parts/facts.tsx';
import { Search } from '../parts/filters.tsx';
import { count } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { Text } from '../parts/text.tsx';
import { route as pageRoute } from '../router.ts';
import { type QueryOptions, SCANNING, useQuery } from '../use-query.ts';
import { MeshHead } from './mesh/mesh-head.tsx';
import './routes.css';

/** Applied definitions change the routes without a message. */
const LIVE: QueryOptions = { ...SCANNING, everyMs: 30_000 };

/** Which events go to which generals, and how often. */
export function Routes() {
  return (
    <>
      <MeshHead />
      <div class="filters">
        <Search label="Search route, condition, general" />
      </div>
      <QueryResult asked={useQuery('routing', undefined, LIVE)}>
        {({ routes, concerns }) => {
          const found = searchRoutes(routes, pageRoute.value.query.q);
          const { file = [], applied = [], default: builtIn = [] } = groupRoutes(found);
          // In full, the built-in routes fill several screens.
          const unused = found.length < routes.length ? [] : builtIn.filter(({ matched }) => matched === 0);
          return (
            <>
              <p class="quiet">{listIntroduction(routes[0], 'The page').join(' ')}</p>
              {concerns.map((concern) => (
                <ConcernCard key={concern.problem} concern={concern} />
              ))}
              {found.length === 0 && <Empty title="No matching routes." />}
              <Section title="Your routes" routes={file} />
              <Section title="Applied routes" routes={applied} />
              <Section title="Built-in routes" routes={builtIn.filter((each) => !unused.includes(each))} />
              {unused.length > 0 && unused.length === routes.length && <h2>Built-in routes</h2>}
              {unused.length > 0 && (
                <details open={unused.length === routes.length}>
                  <summary>{count(unused.length, 'built-in route')} matched no event</summary>
                  <RouteList routes={unused} />
                </details>
              )}
            </>
          );
        }}
      </QueryResult>
    </>
  );
}

export function RoutesTo({ general }: { readonly general: string }) {
  return (
    <QueryResult asked={useQuery('routing', undefined, LIVE)}>
      {({ routes }) => {
        const own = selectRoutesTo(general, routes);
        if (own.length === 0) return <Empty title="No route names this general." />;
        return (
          <>
            <p class="quiet">{listIntroduction(own[0], 'The page').join(' ')}</p>
            <RouteList routes={own} />
          </>
        );
      }}
    </QueryResult>
  );
}

function Section({ title, routes }: { readonly title: string; readonly routes: readonly RouteView[] }) {
  if (routes.length === 0) return null;
  return (
    <>
      <h2>{title}</h2>
      <RouteList routes={routes} />
    </>
  );
}

function RouteList({ routes }: { readonly routes: readonly RouteView[] }) {
  return (
    <ul class="plain routes">
      {routes.map((route) => (
        <li key={route.name}>
          <div>
            <h3>
              <Text>{route.name}</Text>
            </h3>
            <span class={route.matched === 0 ? 'state' : 'state busy'}>{count(route.matched, 'event')}</span>
            <div class="quiet">
              {route.strategy}, {route.priority} priority
            </div>
          </div>
          <Facts
            rows={[...Map.groupBy(listDetails(route), ([label]) => label)].map(([label, lines]) => [
              label,
              <Text key={label}>
                {lines
                  .map(([, text]) => text)
                  .join('; ')
                  .replaceAll('|', ' | ')}
              </Text>,
            ])}
          />
        </li>
      ))}
    </ul>
  );
}
