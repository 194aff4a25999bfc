import { getAlertDecision, listLimitedAlerts } from '#agents/investigate/incidents/queries.ts';
import type { ConcernFacts } from '#operator/health/concerns/concern.ts';
import { listLocallyRouted, STRANDED_RUN_MS } from '#operator/health/concerns/work.ts';
import { countUnapprovedTasks } from '#operator/health/partner-approvals.ts';
import { listStalledReviews } from '#operator/reviews/review-view.ts';
import { countDeadLetters } from '#operator/work/dead-letters.ts';
import { buildLockLines, findContestedBranches } from '#operator/work/lock-lines.ts';
import { listWaitingTasks } from '#operator/work/waiting-work.ts';
import { hasTrait } from '#protocols/generals.ts';
import { SOURCES } from '#protocols/names.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { selectCurrentMembers } from '#roles/replica/queries/nodes/current-members.ts';
import { listStrandedRuns, loadOpenRuns } from '#roles/replica/queries/open-runs.ts';
import { filterInvited } from '../../adapters/credentials/invites.ts';
import { findRejection } from '../../adapters/mesh/dial.ts';
import { findSettingsConcerns } from '../config/concerns.ts';
import type { Config } from '../config/config.ts';
import { onlyLends } from '../config/only-lends.ts';
import type { Core } from '../core.ts';
import { findPatternConcerns } from '../forges/repository-patterns.ts';
import { pollsGitHub, servesGitHub } from '../forges/swept-hooks.ts';
import { findPriceConcerns } from '../models/model-concerns.ts';
import { findUnappliedConcerns } from '../org-settings/unapplied.ts';
import { collectRevocationFacts, findOwnCredentialGap, findPartnerCredentialGap } from '../orgs/org-nodes.ts';
import { findOwnRevocation } from '../orgs/retirement.ts';
import { listExpiringKeys } from './expiries.ts';
import type { HealthParts } from './parts.ts';
import { findOwnUnposted } from './unposted.ts';

/** Returns the facts of this node. They are read every few seconds, so none may scan a table. */
export async function collectNodeFacts(parts: HealthParts): Promise<ConcernFacts> {
  const { loaded, core, roles, keys, webhooks } = parts;
  const { config } = loaded;
  const { card, roster, replica, logSync, pressure, mesh, orgSettings } = core;
  const closed = roles.aggregator?.closed;
  const log = replica.stats();
  const offered = roster.members().flatMap(({ presence }) => presence.card.generals.map(({ name }) => name));
  return {
    self: card,
    isDemo: config.node.demo,
    // A busy machine may take long to start the process, and until then the node cannot discover peers.
    uptimeMs: mesh.listeningMs(),
    members: roster.members(),
    announced: roster.announced(),
    // A revoked peer, or one of another org, is rejected on purpose, so its absence is not a problem.
    listed: config.mesh.peers.filter(
      ({ peer }) => !core.revoked.has(peer) && mesh.foreign().every((foreign) => foreign.peer !== peer),
    ),
    joined: mesh.sources(),
    onlyLends: onlyLends(loaded.settings),
    joinProblems: mesh.joinProblems(),
    suspectedTag: suspectTag(config, core),
    overlayProblems: core.overlay.problems(),
    unreached: mesh
      .links()
      .flatMap(({ peer, unreachedSince: since, problem = '' }) => (since ? [{ peer, since, problem }] : [])),
    unlisted: mesh.strangers(),
    tooOld: mesh.tooOld(),
    rejections: listRejections(core),
    unproven: listUnproven(core),
    isUnproven: roster.unproven().some(({ peer }) => peer === card.peer),
    refusedInvitees: await filterInvited(
      config.org.dir,
      mesh.refusedUnlisted().filter((peer) => !core.revoked.has(peer)),
    ),
    routed: roles.orchestrator
      ? [...listLocallyRouted(roles.routes.current().routes, roster.members()), orgSettings.current.routing.unrouted]
      : [],
    defined: roles.routes.current().generals,
    endpointOutages: roles.endpointHealth?.outages,
    serviceBacklogs: roles.general?.listBacklogs(),
    model: {
      configured: roles.model !== undefined,
      isOff: config.model.enabled === 'off',
      problem: roles.model?.problem,
      retiring: roles.model?.retiring,
      unpriced: findPriceConcerns(config, orgSettings.current.budgets),
    },
    twins: roster.twins.list(),
    refusedKeys: keys.refused(),
    unreadableChecks: keys.listUnreadableChecks(),
    expiringKeys: listExpiringKeys(parts),
    refusedHooks: webhooks?.refused(),
    servesGitHub: servesGitHub(config) || pollsGitHub(config),
    lacksSweep: servesGitHub(config) && card.sweeps === undefined && config.ingest.github.sweep.hooks === undefined,
    unposted: findOwnUnposted(parts),
    forwards: config.ingest.forwardTo !== undefined,
    webhookSecrets: SOURCES.flatMap((source) => config.ingest[source].secrets).length,
    damage: core.store.damage.problem,
    unreadable: log.unreadable,
    refused: log.refused,
    quarantined: log.quarantined,
    ...(!core.isReady() && { awaited: { logs: logSync.stats().behind, links: logSync.stats().links } }),
    room: { ...pressure.facts, stage: pressure.now.stage },
    copiesWanted: roles.aggregator !== undefined && config.ingest.ack === 'peer',
    areCopiesLate: core.acknowledger.areCopiesLate,
    draining: roster.members().some(({ peer, presence }) => peer === card.peer && presence.draining),
    sweeps: (roles.sweeper?.report() ?? []).flatMap(({ hook, problem, fix }) =>
      problem === undefined || fix === undefined ? [] : [{ hook, problem, fix }],
    ),
    polls: roles.poller?.problems(),
    latePolls: roles.poller?.listLate(),
    pollGaps: roles.poller?.listGaps(),
    unreconciled: roles.reconciler?.problems(),
    notices: [roles.notices, roles.mentions].flatMap((step) => step?.problems() ?? []),
    publishProblem: roles.publishProblem?.(),
    settings: [
      ...parts.findConfigMistakes(),
      ...findSettingsConcerns(loaded.settings, offered),
      ...core.orgPolicy.concerns,
      ...(await findPatternConcerns(loaded.settings, core)),
      ...findUnappliedConcerns(orgSettings.unapplied),
    ],
    refusedPolicy: core.orgPolicy.problem,
    ...collectCredentialFacts(core),
    partners: roles.partnerServices?.partners(),
    revocations: collectRevocationFacts(core),
    refusedJoins: await parts.refusedJoins.list(),
    revocation: findOwnRevocation(core),
    refusal: mesh.refusal() ?? findOwnCredentialGap(core) ?? findPartnerCredentialGap(core),
    failingWork: core.failingWork.concerns(core.redact),
    missingSandbox: findMissingSandbox(config, core),
    bareAgents: roles.runs?.isBare === true,
    closed,
  };
}

/** Returns the facts of the org's work, which are read only on request. */
export async function collectWorkFacts({ core, queries }: HealthParts): Promise<Partial<ConcernFacts>> {
  const { runtime, roster, replica: journal } = core;
  const { tables } = core.store;
  const oldest = await queries.oldestOpen();
  // An investigation that waits for further alerts is not late.
  const decision = oldest && getAlertDecision(oldest.eventId, tables);
  const starts = [decision, ...(decision?.generals ?? [])].flatMap((plan) => plan?.startsAt ?? []);
  return {
    contested: findContestedBranches(buildLockLines(await loadOpenRuns(tables))),
    strandedRuns: await listStrandedRuns(runtime.wall() - STRANDED_RUN_MS, tables),
    waiting: await listWaitingTasks(roster.members(), { journal, tables }),
    unapprovedTasks: await countUnapprovedTasks(runtime.wall(), tables),
    retentionHolds: core.retention.holds(),
    deadLetters: await countDeadLetters(tables),
    limitedAlerts: await listLimitedAlerts(runtime.wall() - HOUR_MS, tables),
    stalledReviews: await listStalledReviews({ journal, tables, runtime, knownSince: core.knownSince }),
    ...(oldest && { oldestOpen: { eventId: oldest.eventId, ageMs: runtime.wall() - Math.max(oldest.at, ...starts) } }),
  };
}

function findMissingSandbox({ runs, sandbox }: Config, core: Core): ConcernFacts['missingSandbox'] {
  // Coding agents build without one, and their drafts say that they are untested.
  const isOptional = runs.length > 0 && sandbox.enabled === 'auto' && !sandbox.jobs.enabled;
  const develops = core.card.generals.some(({ name }) => hasTrait(name, 'develops'));
  return develops && !isOptional ? core.sandbox.findProblem() : undefined;
}

function suspectTag(config: Config, { mesh, overlay }: Core): ConcernFacts['suspectedTag'] {
  // A node that rejects this one has received its packets.
  if ([...mesh.joinProblems(), ...mesh.links()].some(({ problem }) => findRejection(problem))) return undefined;
  const listed = config.mesh.peers.flatMap(({ addresses }) => addresses);
  return overlay.suspectTag([...mesh.joinProblems().map(({ where }) => where), ...listed]);
}

export function listRejections({ mesh, revoked }: Core): ConcernFacts['rejections'] {
  return mesh.links().flatMap(({ peer, connected, problem }) => {
    const stage = findRejection(problem);
    return stage === undefined || connected || revoked.has(peer) ? [] : [{ peer, stage }];
  });
}

/** Omits a node that this one has not refused: its credential may be in a log that has not arrived yet. */
function listUnproven({ roster, mesh, replica }: Core): ConcernFacts['unproven'] {
  const refused = roster.unproven().flatMap(({ peer, presence: { card } }) => {
    const problem = mesh.refusalOf(peer)?.problem;
    return problem === undefined ? [] : [{ card, problem }];
  });
  const current = refused.length === 0 ? [] : selectCurrentMembers(roster.announced(), replica.tables);
  return refused.filter(({ card }) => current.some(({ peer }) => peer === card.peer));
}

function collectCredentialFacts({ membership, runtime }: Core): Pick<ConcernFacts, 'credential'> {
  const facts = membership.facts();
  if (facts === undefined) return {};
  const { org, problem, fix, endsAt, issuerEndsAt, issuerOrg, unrevokedKeys } = facts;
  const now = runtime.wall();
  return {
    credential: {
      org,
      ...(endsAt !== undefined && { leftMs: endsAt - now }),
      problem,
      fix,
      unrevokedKeys,
      ...(issuerEndsAt !== undefined && { issuerLeftMs: issuerEndsAt - now, issuerOrg }),
    },
  };
}
