import { canRunOn } from '#protocols/definitions/can-run-on.ts';
import { describeGap, formatEquipment, NEED_FIXES } from '#protocols/display/capability-text.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeHost, toForgeHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryName, readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';
import { assessNode, type NodeAssessment } from '#protocols/work/capabilities.ts';
import { buildOffer, getDefaultSettings } from '#roles/general/offers/card-offers.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import type { Config } from './config/config.ts';
import { listToolNames } from './config/node-tools.ts';
import { listOfferedEndpoints } from './config/offered-endpoints.ts';
import { listEnabledWrites } from './config/sections/effects.ts';
import { isAlone } from './config/sections/mesh.ts';
import { listModelIds } from './models/model-plan.ts';
import { type ComposedSandbox, composeSandbox, NO_SANDBOX } from './sandbox.ts';

export type EquipmentFields = Pick<
  NodeCard,
  | 'generals'
  | 'asksGitHub'
  | 'forges'
  | 'writes'
  | 'writesIssues'
  | 'effects'
  | 'tools'
  | 'endpoints'
  | 'models'
  | 'sandbox'
  | 'proofSandbox'
  | 'requestsRuns'
  | 'servesCode'
  | 'alertIssues'
  | 'waives'
  | 'checkAuthor'
>;

/** Returns the part of a node's card that placement reads (W13), and the sandbox that it announces. */
export async function inspectEquipment(
  config: Config,
  log: Pick<Logger, 'warn'>,
): Promise<{ readonly equipment: EquipmentFields; readonly sandbox: ComposedSandbox }> {
  const { node, github, gitea } = config;
  const isGeneral = node.roles.includes('general');
  const asksGitHub = github.token !== undefined || github.app !== undefined;
  const forges = gitea.url !== undefined && gitea.token !== undefined ? [toForgeHost(gitea.url)] : [];
  const readsCode = isGeneral && (asksGitHub || forges.length > 0);
  const endpoints = isGeneral ? listOfferedEndpoints(config) : [];
  const generals = isGeneral ? await listOffers(config, endpoints) : [];
  const offersDeveloper = generals.some(({ name }) => hasTrait(name, 'develops'));
  const sandbox = readsCode ? await composeSandbox(config, log, offersDeveloper) : NO_SANDBOX;
  const hasSandbox = sandbox.sandboxes !== undefined;
  const mayRunGenerals = generals.length > 0 || (isGeneral && config.definitions.from.length > 0);
  const tools = isGeneral ? listToolNames(config.tools) : [];
  const writes = readsCode ? listWritableEffects(config) : [];
  const servesCode = readsCode ? config.alerts.repositories.map((pattern) => toListedName(pattern, forges)) : [];
  const pushes = config.effects.pullRequests === 'on';
  const waives = config.approvals.waive;
  const equipment = {
    generals,
    ...(asksGitHub && { asksGitHub }),
    forges,
    ...(writes.length > 0 && { writes }),
    ...(readsCode && config.effects.issues === 'on' && { writesIssues: true as const }),
    ...(readsCode && { effects: listEnabledWrites(config.effects) }),
    ...(config.effects.checks === 'on' && { checkAuthor: String(github.app?.id ?? 'token') }),
    ...(tools.length > 0 && { tools }),
    ...(endpoints.length > 0 && { endpoints }),
    models: mayRunGenerals ? listModelIds(config.model) : [],
    sandbox: hasSandbox && pushes,
    ...(hasSandbox && !pushes && { proofSandbox: true as const }),
    ...(isGeneral && config.runs.some(({ from }) => from.length > 0) && { requestsRuns: true as const }),
    ...(servesCode.length > 0 && { servesCode }),
    ...(readsCode && describeAlertIssues(config)),
    ...(offersDeveloper && hasSandbox && pushes && waives.length > 0 && { waives }),
  };
  return { equipment, sandbox };
}

/** The card must fit into a gossip message. */
const MAX_ANNOUNCED_ISSUE_REPOSITORIES = 10;

function describeAlertIssues({ alerts: { issues }, effects }: Config): Pick<NodeCard, 'alertIssues'> {
  const { repositories, fallback } = issues;
  if (effects.issues !== 'on' || (repositories.length === 0 && fallback === undefined)) return {};
  const isLong = repositories.length > MAX_ANNOUNCED_ISSUE_REPOSITORIES;
  return { alertIssues: { repositories: isLong ? ['**'] : repositories, fallback } };
}

/** A URL keeps its host only if that is one of `forges`: repositories on GitHub Enterprise Server have none. */
function toListedName(pattern: string, forges: readonly string[]): string {
  const name = readRepositoryName(pattern);
  return forges.includes(parseForgeHost(name) ?? '') ? name : readRepositoryPattern(pattern);
}

/** Returns the generals in `generals`, and the Markdown generals of `node.generalsDir` that can run here. */
async function listOffers({ node, generals }: Config, endpoints: NodeCard['endpoints']): Promise<NodeCard['generals']> {
  if (node.generalsDir === undefined) return generals.map((each) => buildOffer(each));
  const { readGenerals } = await import('../adapters/templates/generals.ts');
  const { manifests, definitions, localNames } = readGenerals({ own: node.generalsDir });
  const unlisted = definitions.generals
    .filter(
      (each) =>
        canRunOn(each, { cluster: node.cluster, endpoints }) &&
        generals.every(({ name }) => name !== each.manifest.name),
    )
    .map(({ manifest }) => getDefaultSettings(manifest, { endpoints }));
  return [...generals, ...unlisted].map((each) =>
    localNames.has(each.name) ? { ...buildOffer(each, manifests.get(each.name)), source: 'local' } : buildOffer(each),
  );
}

/** Kinds of effects that this node may write on a pull request. */
function listWritableEffects({ effects }: Config): string[] {
  return [
    ...(effects.comments === 'on' ? ['comment'] : []),
    ...(effects.reviews === 'off' ? [] : ['review']),
    ...(effects.checks === 'on' ? ['check-run'] : []),
  ];
}

/** Returns what a node with this configuration would announce, without starting it. */
export async function assessConfig(config: Config): Promise<NodeAssessment> {
  // A sandbox that does not work is reported as missing.
  const { equipment } = await inspectEquipment(config, { warn: () => {} });
  return assessNode(equipment);
}

/**
 * Logs what the generals of this node have. A node that has peers may lose work to them, so it also logs what it is
 * missing. That is no warning: it is often intended.
 */
export function logEquipment({ mesh }: Config, card: NodeCard, log: Logger): void {
  if (!card.roles.includes('general')) return;
  const { capabilities, gaps } = assessNode(card);
  log.info(formatEquipment(capabilities, true), 'capabilities');
  if (isAlone(mesh)) return;
  for (const gap of gaps) log.info({ fix: NEED_FIXES[gap.need] }, describeGap(gap));
}
