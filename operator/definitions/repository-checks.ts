import { type Definitions, ROUTES_FILE } from '#protocols/definitions/definitions.ts';
import { parseForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryName } from '#protocols/repositories/repository-pattern.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import type { FileRule } from '#protocols/work/route.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';
import { type ForgeCard, findHostProblem, listOnlyHosts } from '../names/forge-hosts.ts';
import type { PlanIssue } from './checks.ts';

/**
 * Finds the repository patterns of a set that would have no effect.
 * @param known all names of the repositories from which the mesh has had events
 */
export function checkRepositories(
  { paused = [], generals, routes }: Definitions,
  known: readonly string[],
  cards: readonly ForgeCard[],
): PlanIssue[] {
  const places = [
    { place: `paused in ${ROUTES_FILE}`, patterns: paused },
    { place: `match.repository in ${ROUTES_FILE}`, patterns: listPatterns(routes) },
    ...generals.map(({ file, repositories = [] }) => ({
      place: `when.repositories in ${file}`,
      patterns: repositories,
    })),
  ];
  return places.flatMap(({ place, patterns }) =>
    selectUnmatched(patterns, known).map((pattern) => describeUnmatched(pattern, place, known, cards)),
  );
}

export function selectUnmatched(patterns: readonly string[], known: readonly string[]): string[] {
  return [...new Set(patterns)].filter(
    (pattern) => pattern !== '**' && !known.some((name) => matchesRepository(pattern.replace(/^!/, ''), name)),
  );
}

function listPatterns(routes: readonly FileRule[]): string[] {
  return routes.flatMap(({ match }) => match?.repository ?? []);
}

function describeUnmatched(
  written: string,
  place: string,
  known: readonly string[],
  cards: readonly ForgeCard[],
): PlanIssue {
  const sign = written.startsWith('!') ? '!' : '';
  const pattern = written.slice(sign.length);
  const found = findHostProblem(place, written, listMeantHosts(pattern, known, cards));
  if (found) return { level: 'error', ...found, fix: `${found.fix} If you do mean GitHub, write the URL.` };
  const nearest = findNearest(withoutHost(readRepositoryName(pattern)), known.map(withoutHost));
  const meant = known.find((name) => withoutHost(name) === nearest);
  return {
    level: 'warning',
    problem: `${place} has ${written}, which matches no repository that the mesh knows, so it has no effect now`,
    fix: `${meant === undefined ? 'Check the name.' : `Did you mean ${sign}${meant}?`} The mesh knows a repository after its first event.`,
  };
}

/** Returns the Gitea hosts that an `owner/name` evidently stands for. */
function listMeantHosts(pattern: string, known: readonly string[], cards: readonly ForgeCard[]): string[] {
  if (!/^[^/:]+\/[^/]+$/.test(pattern) || pattern.startsWith('**')) return [];
  const namesakes = known.filter((name) => matchesRepository(pattern, withoutHost(name)));
  if (namesakes.length > 0) return [...new Set(namesakes.flatMap((name) => parseForgeHost(name) ?? []))];
  // Where repositories are known, a misspelling is better served by the nearest name.
  const isMisspelled = findNearest(pattern, known.map(withoutHost)) !== undefined;
  return isMisspelled ? [] : listOnlyHosts(cards, known);
}
