import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { plural } from '#lib/plural.ts';
import { runWithTimeout } from '#lib/timeout.ts';
import { assertNoFailures, CheckFailure, type DoctorCheck, runDoctorChecks } from '#operator/doctor.ts';
import { checkClockDrift, checkRejections } from '#operator/health/concerns/mesh.ts';
import { checkStoreDamage } from '#operator/health/concerns/store.ts';
import { type ListedNode, OrgDoctor } from '#operator/org-doctor.ts';
import type { CheckView, DOCTOR_ENDPOINTS } from '#protocols/api/doctor.ts';
import type { Handlers } from '#protocols/api/endpoint.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { describeAssumedContext } from '#protocols/display/context-text.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { EndpointHealth } from '#roles/general/offers/endpoint-health.ts';
import type { Platform } from '#roles/ports/forge/platform.ts';
import { hasLeft, selectCurrentMembers } from '#roles/replica/queries/nodes/current-members.ts';
import { fetchModelIds } from '../../adapters/model/fetch-models.ts';
import { detectEncryption } from '../../adapters/store/encryption.ts';
import type { Config } from '../config/config.ts';
import type { LoadedSettings } from '../config/load.ts';
import { findUnclearValues } from '../config/unclear-values.ts';
import type { Core } from '../core.ts';
import { listConnected } from '../forges/join-platforms.ts';
import { listRejections } from '../health/facts.ts';
import { loadOrgHealth, loadUnheardNodes } from '../health/health.ts';
import type { HealthParts } from '../health/parts.ts';
import { fetchAssumedContexts } from '../models/assumed-contexts.ts';
import { listConfiguredProviders } from '../models/model-plan.ts';
import { findOwnCredentialGap, findPartnerCredentialGap } from '../orgs/org-nodes.ts';
import { findOwnRevocation } from '../orgs/retirement.ts';
import { resolveWebhookPaths } from '../webhooks.ts';
import { buildChannelChecks } from './doctor-channels.ts';
import { buildClusterChecks, type DoctorParts } from './doctor-cluster.ts';
import { checkAuthorities, checkGit, checkProxy } from './doctor-network.ts';
import { assertPartnerClocks, buildPartnerChecks } from './doctor-partners.ts';
import { checkWebhookEvents } from './doctor-webhooks.ts';

const HEALTH = 'health';

/** Must be called before the mesh starts. */
export function composeDoctor(parts: DoctorParts): Handlers<typeof DOCTOR_ENDPOINTS> {
  const { core, roles } = parts;
  const { config } = parts.loaded;
  const forges = listConnected(core.platform);
  const checkGits = async () => (await Promise.all(forges.map((forge) => checkGit(config, forge)))).join(', ');
  const checks = [
    ...buildSettingChecks(parts.loaded),
    ...buildOverlayChecks(core),
    { name: 'peers', run: () => checkPeers(core) },
    { name: 'clock', run: async () => checkClock(core, roles) },
    { name: 'credential', run: async () => checkCredential(core) },
    { name: 'policy', run: async () => checkPolicy(core) },
    { name: 'store', run: () => checkStore(config, core) },
    { name: 'encryption', run: () => checkEncryption(config) },
    { name: 'proxy', run: () => checkProxy(config, forges) },
    { name: 'authorities', run: async () => checkAuthorities() },
    ...buildClusterChecks(parts),
    ...(roles.model === undefined ? [] : buildModelChecks(config)),
    ...forges.map((forge) => ({ name: forge.name, run: () => probeForge(forge) })),
    ...buildWebhookChecks(config, core),
    ...(forges.length > 0 && config.node.roles.includes('general') ? [{ name: 'git', run: checkGits }] : []),
    ...(roles.mentions ? [roles.mentions.check] : []),
    ...buildChannelChecks(config, core),
    ...(roles.toolChecks ?? []),
    ...(roles.endpointHealth ? buildEndpointChecks(config, roles.endpointHealth) : []),
  ];
  const partners = () => buildPartnerChecks(roles.partnerServices?.partners(), core.roster.members());
  const stalled = { name: 'store', run: () => Promise.reject(new MeshError('disk-stalled', {})) };
  // Each check that writes would block one of the few threads that the other commands need.
  const select = () => (core.stalls.state === 'stalled' ? [stalled] : [...checks, ...partners()]);
  const checkSelf = () => runDoctorChecks(select(), core.runtime);
  const { card, mesh, roster, runtime, redact } = core;
  const org = new OrgDoctor({ card, mesh, roster, runtime, redact, checkSelf, listNodes: () => listNodes(parts) });
  const health = { name: HEALTH, run: () => checkHealth(parts) };
  const checkAll = async () => (await Promise.all([org.check(), runDoctorChecks([health], runtime)])).flat();
  return {
    doctor: async () => (core.stalls.state === 'stalled' ? checkSelf() : (await checkAll()).filter(isFirstMention)),
  };
}

/** Reads hang on a stalled disk, and the check of the store must still be reported. */
const LIST_TIMEOUT_MS = 10_000;

async function listNodes(parts: HealthParts): Promise<ListedNode[]> {
  const { roster, replica, runtime } = parts.core;
  const unheard = await runWithTimeout(() => loadUnheardNodes(parts), { ms: LIST_TIMEOUT_MS }, runtime);
  const heard = selectCurrentMembers(roster.announced(), replica.tables).map((member): ListedNode => {
    const { card } = member.presence;
    return hasLeft(member, replica.tables) ? { card, state: 'left' } : { card, state: member.live ? 'live' : 'silent' };
  });
  return [...heard, ...unheard];
}

/** A concern of a node quotes the same problem that the check of that part has found. */
function isFirstMention({ name, about }: CheckView, _: number, all: readonly CheckView[]): boolean {
  return name !== HEALTH || !all.some((row) => row.name !== HEALTH && row.state !== 'ok' && about.includes(row.about));
}

/** Adds what the nodes have noticed during their work, including nodes that are refused as too old. */
async function checkHealth(parts: HealthParts): Promise<string> {
  const { concerns } = await loadOrgHealth(parts);
  const toFailure = ({ nodes, problem, fix }: Concern) =>
    new CheckFailure(nodes ? `on ${nodes.join(', ')}: ${problem}` : problem, fix, { isWarning: true });
  assertNoFailures(concerns.map(toFailure));
  return 'no node reports a problem';
}

/** These warnings are not part of the health check, because they must not fail `status --check`. */
function buildSettingChecks(loaded: LoadedSettings): readonly DoctorCheck[] {
  return findUnclearValues(loaded).map(({ problem, fix }) => ({
    name: 'configuration',
    run: () => Promise.reject(new CheckFailure(problem, fix)),
    isWarning: true,
  }));
}

function buildWebhookChecks(config: Config, core: Core): readonly DoctorCheck[] {
  const subscriptions = core.platform.github.client?.subscriptions;
  const paths = Object.entries(resolveWebhookPaths(config)).flatMap(([path, source]) =>
    source === 'github' ? path : [],
  );
  if (subscriptions === undefined || paths.length === 0 || !config.node.roles.includes('aggregator')) return [];
  const run = () => {
    const cards = [core.card, ...core.roster.members().map(({ presence }) => presence.card)];
    const polls = cards.flatMap((card) => card.polls ?? []);
    return checkWebhookEvents({ paths, polls }, { subscriptions, tables: core.replica.tables });
  };
  return [{ name: 'webhook events', run, isWarning: true }];
}

function buildOverlayChecks({ overlay }: Core): readonly DoctorCheck[] {
  return overlay.sources().map(({ name, addresses }) => ({
    name,
    run: async () => {
      const found = await addresses().catch((error: unknown) => {
        throw new CheckFailure(
          errorMessage(error),
          'Check the overlay section of the configuration, and `tailscale status`.',
        );
      });
      if (found.length > 0) return `found ${plural(found.length, 'machine')} with nodes of this org`;
      const fix =
        'Give the other machines one of the tags in overlay.tags, and make them visible to this one in the ACLs.';
      throw new CheckFailure('found no machine with a node of this org', fix);
    },
  }));
}

const MAX_PINGED_PEERS = 16;

async function checkPeers(core: Core): Promise<string> {
  const { roster, mesh, card } = core;
  const [rejection] = checkRejections({
    self: card,
    members: roster.members(),
    rejections: listRejections(core),
    refusal: mesh.refusal(),
    uptimeMs: mesh.listeningMs(),
  });
  if (rejection !== undefined)
    throw new CheckFailure(rejection.problem, rejection.fix, { isWarning: rejection.level === 'warning' });
  const others = roster.members().filter(({ peer, live }) => live && peer !== card.peer);
  const pinged = others.filter(({ peer }) => mesh.connected().includes(peer)).slice(0, MAX_PINGED_PEERS);
  const times = await Promise.allSettled(pinged.map(({ peer }) => mesh.ping(peer)));
  const unresponsive = pinged
    .filter((_, i) => times[i]?.status === 'rejected')
    .map(({ presence }) => presence.card.name);
  if (unresponsive.length > 0) {
    throw new CheckFailure(
      `${unresponsive.join(', ')} did not respond`,
      'Check the network between the nodes, and their logs.',
    );
  }
  const slowest = Math.max(0, ...times.flatMap((time) => (time.status === 'fulfilled' ? [time.value] : [])));
  const answers = pinged.length === 0 ? '' : `, ${pinged.length} responded within ${Math.ceil(slowest)} ms`;
  return `${others.length} live${answers}`;
}

function checkClock({ roster, card }: Core, { partnerServices }: HealthParts['roles']): string {
  const members = roster.announced();
  assertNoFailures(checkClockDrift({ members, self: card }).map(({ problem, fix }) => new CheckFailure(problem, fix)));
  assertPartnerClocks(partnerServices?.partners());
  return members.some(({ peer }) => peer !== card.peer)
    ? 'in sync with the other nodes'
    : 'no other node to compare with';
}

function checkCredential(core: Core): string {
  const rejection = core.membership.member === undefined ? core.mesh.refusal() : undefined;
  const gap = findOwnRevocation(core) ?? rejection ?? findOwnCredentialGap(core) ?? findPartnerCredentialGap(core);
  if (gap !== undefined) throw new CheckFailure(gap.message, gap.fix);
  const facts = core.membership.facts();
  const fix =
    'Right after an install, try again in a minute. `mindmesh org nodes` shows how this node gets a credential.';
  if (facts?.problem !== undefined) throw new CheckFailure(facts.problem, fix);
  if (facts?.endsAt === undefined) {
    return core.orgPolicy.orgs().length === 0
      ? 'not required in this org'
      : 'not required: only orchestrators connect to partners';
  }
  const end = new Date(facts.endsAt).toISOString();
  if (facts.endsAt <= core.runtime.wall()) throw new CheckFailure(`the credential expired at ${end}`, fix);
  if (facts.issuerEndsAt === undefined) return `valid until ${end}`;
  return `valid until ${end}; the issuing key expires at ${new Date(facts.issuerEndsAt).toISOString()}`;
}

function checkPolicy({ orgPolicy }: Core): string {
  if (orgPolicy.problem !== undefined)
    throw new CheckFailure(orgPolicy.problem, 'Fix the file, and check it with `mindmesh policy test`.');
  const orgs = orgPolicy.orgs();
  return orgs.length === 0 ? 'no partner orgs' : `partner orgs: ${orgs.map(({ name }) => name).join(', ')}`;
}

/** A disk that needs longer for each write slows down every acknowledgement. */
const SLOW_SYNC_MS = 100;

async function checkStore({ node }: Config, { store: { damage } }: Core): Promise<string> {
  await damage.scrub();
  const [damaged] = checkStoreDamage({ damage: damage.problem });
  if (damaged !== undefined) throw new CheckFailure(damaged.problem, damaged.fix);
  const file = join(node.dataDir, `doctor-${process.pid}`);
  const startedAt = performance.now();
  try {
    await using handle = await open(file, 'w', 0o600);
    await handle.write('written by mindmesh doctor');
    await handle.sync();
  } catch (error) {
    throw new CheckFailure(
      `cannot write to ${node.dataDir}: ${errorMessage(error)}`,
      'Free up disk space, or correct the owner of the directory.',
    );
  } finally {
    await rm(file, { force: true });
  }
  const elapsedMs = Math.ceil(performance.now() - startedAt);
  if (elapsedMs < SLOW_SYNC_MS) return `writes and syncs in ${elapsedMs} ms`;
  const fix = 'Put node.dataDir on a local SSD: each acknowledgement waits for the disk.';
  throw new CheckFailure(`the disk is slow: a write with fsync takes ${elapsedMs} ms`, fix, { isWarning: true });
}

async function checkEncryption({ node }: Config): Promise<string> {
  const found = await detectEncryption(node.dataDir);
  if (found === 'encrypted') return 'the disk is encrypted';
  const problem =
    found === 'plain' ? 'the disk is not encrypted by the OS' : 'cannot determine whether the disk is encrypted';
  const fix = `Put ${node.dataDir} on an encrypted volume, such as LUKS. Ignore this if the hardware or the provider encrypts it.`;
  throw new CheckFailure(problem, fix, { isWarning: true });
}

function buildModelChecks({ model }: Config): readonly DoctorCheck[] {
  const main = { ...model, models: [{ name: model.name }] };
  const isUsed = model.apiKey !== undefined || model.baseUrl !== undefined;
  return [...(isUsed ? [{ ...main, name: model.provider }] : []), ...model.providers].map((provider) => ({
    name: `models of ${provider.name}`,
    run: async () => {
      const wanted = provider.models.map(({ name }) => name);
      const offered = await fetchModelIds(provider, wanted.join(', '));
      const missing = offered === undefined ? [] : wanted.filter((name) => !offered.includes(name));
      if (missing.length === 0) {
        await assertContextsKnown(model, provider.name);
        return offered === undefined ? 'reachable' : `available: ${wanted.join(', ')}`;
      }
      const fix =
        'Check the model’s name, and that the API key may use it. Some local servers answer for models that they do not list.';
      throw new CheckFailure(`the provider does not list ${missing.join(', ')}`, fix, { isWarning: true });
    },
  }));
}

async function assertContextsKnown(config: Config['model'], providerName: string): Promise<void> {
  const provider = listConfiguredProviders(config).find(({ name }) => name === providerName);
  const [assumed] = provider === undefined ? [] : await fetchAssumedContexts(provider);
  if (assumed === undefined) return;
  const { problem, fix } = describeAssumedContext(assumed);
  throw new CheckFailure(problem, fix, { isWarning: true });
}

function buildEndpointChecks({ endpoints }: Config, health: EndpointHealth): readonly DoctorCheck[] {
  return endpoints.map(({ name, url, protocol }) => ({
    name: `service ${name}`,
    run: async () => {
      const error = await health.probe(name);
      if (error !== undefined) throw error;
      // A probe starts no task, so it cannot show that the service accepts the token.
      return `${protocol === 'a2a' ? 'serves its agent card' : 'accepts connections'} at ${new URL(url).origin}`;
    },
  }));
}

async function probeForge({ client }: Platform): Promise<string> {
  await client?.probe();
  return 'authenticated';
}
