import type { Automation } from '#protocols/api/definitions.ts';
import type { Definitions, GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { NEED_FIXES } from '#protocols/display/capability-text.ts';
import { hasTrait } from '#protocols/generals.ts';
import { isAppliedGeneral, type NodeCard } from '#protocols/presence.ts';
import { getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { MAX_CAMPAIGN_REPOSITORIES } from '#protocols/work/campaign.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import { isRepositoryPaused } from '#roles/policy/definitions/pause.ts';
import type { ListConnected } from '#roles/replica/queries/connected-repositories.ts';
import { findUnposted, listDemands } from '../unposted.ts';
import type { PlanIssue } from './checks.ts';
import { type NodeFacts, type RolloutTarget, willOffer } from './rollout.ts';

/** Returns what each general would start, and the connected repositories that the patterns of campaigns name. */
export async function planAutomations(definitions: Definitions, listConnected: ListConnected) {
  const plans = await Promise.all(definitions.generals.map((each) => planGeneral(each, definitions, listConnected)));
  return {
    automations: plans
      .map(({ automation }) => automation)
      .filter(({ tasks, digest }) => (tasks ?? digest) !== undefined),
    issues: plans.flatMap(({ issues = [] }) => issues),
    connected: plans.flatMap(({ connected = [] }) => connected),
  };
}

async function planGeneral(
  { file, manifest, digest, routes, repositories, isManual }: GeneralDefinition,
  definitions: Definitions,
  listConnected: ListConnected,
): Promise<{ automation: Automation; issues?: PlanIssue[]; connected?: string[] }> {
  // No waiver covers the proposal of a service, because nobody knows what it has read.
  const isWaivable = manifest.output === 'pull-request' && getGeneralAnswerer(manifest).usesTools;
  const automation = { general: manifest.name, digest: isWaivable ? digest : undefined };
  if (repositories === undefined || !(isManual || routes.some(({ schedule }) => schedule))) return { automation };
  const { names, caveat } = await listConnected(repositories);
  const exclusions = repositories.flatMap((pattern) => (pattern.startsWith('!') ? pattern.slice(1) : []));
  const excluded = exclusions.length > 0 ? (await listConnected(exclusions)).names : [];
  const started = names.slice(0, MAX_CAMPAIGN_REPOSITORIES).filter((name) => !isRepositoryPaused(definitions, [name]));
  const issues: PlanIssue[] = [];
  if (names.length > MAX_CAMPAIGN_REPOSITORIES) {
    const problem = `${file} matches ${names.length} repositories, and runs only on the first ${MAX_CAMPAIGN_REPOSITORIES}`;
    issues.push({ level: 'warning', problem, fix: 'Divide when.repositories among several files.' });
  }
  if (caveat !== undefined)
    issues.push({
      level: 'note',
      problem: `${file}: ${caveat}`,
      fix: 'Poll the missing repositories, or exclude them with !NAME.',
    });
  return {
    automation: { ...automation, tasks: isManual ? undefined : started.length },
    issues,
    connected: [...names, ...excluded],
  };
}

/** Finds what the generals of the set would post, but no node may. */
export function checkEffects(nodes: readonly NodeFacts[], target: RolloutTarget): PlanIssue[] {
  const { generals, routes } = target.definitions;
  const cards = nodes.map((node) => {
    const applied = generals.filter((each) => willOffer(node, each, target)).map(({ manifest }) => manifest);
    return { ...node.card, generals: [...node.card.generals.filter((each) => !isAppliedGeneral(each)), ...applied] };
  });
  const unposted = findUnposted(listDemands([...routes, ...generals.flatMap((each) => each.routes)], generals), cards);
  return unposted.map(({ problem, fix, isWanted }) => ({ level: isWanted ? 'warning' : 'note', problem, fix }));
}

/** Finds the proposals for which no node has a forge or a sandbox. */
export function checkProposals(nodes: readonly NodeFacts[], target: RolloutTarget): PlanIssue[] {
  return target.definitions.generals.flatMap((general) => {
    const { name, output } = general.manifest;
    const offering = nodes.filter((node) => willOffer(node, general, target)).map(({ card }) => card);
    const issues: PlanIssue[] = [];
    const hasForge = offering.some(({ asksGitHub, forges }) => asksGitHub || forges?.length);
    if (isProposalOutput(output) && offering.length > 0 && !hasForge) {
      const problem = `no node that would run ${name} has a forge credential, which \`output: ${output}\` requires`;
      issues.push({ level: 'warning', problem, fix: NEED_FIXES.forge });
    }
    if (output === 'pull-request' && !nodes.some(({ card }) => canDevelop(card))) {
      const problem = `no node runs the developer with a sandbox, so the briefs of ${name} may not become tested drafts`;
      issues.push({ level: 'warning', problem, fix: NEED_FIXES.sandbox });
    }
    return issues;
  });
}

/** `checkEffects` reports a sandbox that may not push. */
function canDevelop(card: NodeCard): boolean {
  return (
    (card.sandbox === true || card.proofSandbox === true) &&
    card.generals.some(({ name }) => hasTrait(name, 'develops'))
  );
}
