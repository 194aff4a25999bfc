import type { Issue } from '#protocols/api/definitions.ts';
import { hasReplyLabels } from '#protocols/definitions/build-general.ts';
import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { DEVELOPER, hasTrait } from '#protocols/generals.ts';
import type { OutputKind } from '#protocols/manifest.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { deriveEquipment, GITHUB } from '#protocols/work/capabilities.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import type { FileRule } from '#protocols/work/route.ts';
import { formatNames } from '#roles/policy/format-names.ts';

// What generals would post on a forge, but no node may. `status`, `apply` and `explain` all use this rule.

/** Something that a general would post. Any one of the `effects` allows it. */
export interface Demand {
  readonly general: string;
  readonly effects: readonly string[];
  /** False for the output of a built-in route that an org may do without. */
  readonly isWanted: boolean;
}
export type Unposted = Issue & Omit<Demand, 'general'> & { readonly forge: string };
type Card = Omit<NodeCard, 'generals'> & { readonly generals: readonly { readonly name: string }[] };

/** Any node posts the findings on an open pull request for all generals. */
export const FINDINGS = ['comments', 'reviews'];

/** @param defined the Markdown generals that count. A proposal needs no route, because people may start it. */
export function listDemands(routes: readonly FileRule[], defined: readonly GeneralDefinition[]): Demand[] {
  const routed = routes.flatMap(({ match = {}, schedule, generals = [], variants = [], oneOf, enabled }) => {
    // Any general can answer a command, and the developer itself reports the effect that it needs.
    if (enabled === false || schedule || oneOf || match.development) return [];
    const anyKind = match.type || match.alertLabels ? [] : ['pr_created', 'issue_opened'];
    const kinds = match.ci ? ['ci_failed'] : [match.kind ?? anyKind].flat();
    return [...generals, ...variants.flatMap((each) => each.generals ?? [])].flatMap((general) => {
      const own = defined.find(({ manifest }) => manifest.name === general)?.manifest;
      const builtIn = hasTrait(general, 'sorts-issues') && kinds.includes('issue_opened') ? 'label' : 'comment';
      const needs = kinds.flatMap((kind) => listNeeds(own?.output ?? builtIn, kind));
      if (own && hasReplyLabels(own)) needs.push(...kinds.flatMap((kind) => listNeeds('label', kind)));
      return needs.map((effects) => ({ general, effects, isWanted: own !== undefined || effects === FINDINGS }));
    });
  });
  const proposed = defined.flatMap(({ manifest: { name, output } }) => [
    ...(isProposalOutput(output) ? [{ general: name, effects: ['issues'], isWanted: true }] : []),
    ...(output === 'pull-request' ? [{ general: DEVELOPER, effects: ['pullRequests'], isWanted: true }] : []),
  ]);
  return [...routed, ...proposed];
}

/** Follows `agents/runtime/outputs/`. */
function listNeeds(output: OutputKind, kind: string): string[][] {
  if (output === 'chat' || isProposalOutput(output)) return [];
  if (kind === 'ci_failed') return [['comments', 'checks']];
  if (kind === 'commit_graph') return output === 'report' || output === 'check-run' ? [['checks']] : [];
  if (!/^(pr|review|issue)_/.test(kind)) return [];
  if (output === 'label') return [['labels']];
  if (!/^(pr_(created|updated|labeled)|review_(started|submitted))$/.test(kind)) return [['comments']];
  return output === 'check-run' ? [FINDINGS, ['checks']] : [FINDINGS];
}

/** Only nodes with a credential count: without one, a mesh is not meant to post. */
export function findUnposted(demands: readonly Demand[], cards: readonly Card[]): Unposted[] {
  const listForges = (card: Card) => deriveEquipment(card).forgeAccess?.map(({ forge }) => forge) ?? [];
  const list = (names: readonly string[]) => formatNames([...new Set(names)].sort());
  return [...new Set(cards.flatMap(listForges))].flatMap((forge) => {
    const nodes = cards.filter((card) => card.roles.includes('general') && listForges(card).includes(forge));
    const listWriters = ({ general, effects }: Demand) =>
      nodes.filter((card) => effects === FINDINGS || card.generals.some(({ name }) => name === general));
    const unmet = demands.filter((demand) => {
      const writers = listWriters(demand);
      return writers.length > 0 && !writers.some((card) => mayPost(card, demand, forge));
    });
    return [...Map.groupBy(unmet, ({ effects }) => effects.join()).values()].map((group) => {
      const effects = group[0]?.effects ?? [];
      const keys = effects.map((effect) => `effects.${effect}`);
      const problem = `${effects === FINDINGS ? 'findings' : 'results'} of ${list(group.map(({ general }) => general))} cannot be posted on ${forge === GITHUB ? 'GitHub' : forge} without ${keys.join(' or ')}`;
      const fix = `Set ${keys.map((key) => `\`${key}: on\``).join(' and ')} in the configuration of ${list(group.flatMap(listWriters).map(({ name }) => name))}, and restart. See docs/forges.md for the permissions.`;
      return { forge, effects, problem, fix, isWanted: group.some(({ isWanted }) => isWanted) };
    });
  });
}

function mayPost({ effects: enabled, checkAuthor = 'token' }: Card, { effects }: Demand, forge: string): boolean {
  // The check run of an App shows the findings. A commit status is too short for them.
  if (effects === FINDINGS && forge === GITHUB && checkAuthor !== 'token') return true;
  return effects.some((effect) => enabled?.includes(effect));
}
