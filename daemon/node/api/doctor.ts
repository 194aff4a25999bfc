import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { DOCTOR_ENDPOINTS } from '../../../protocols/api/doctor.ts';
import type { Handlers } from '../../../protocols/api/endpoint.ts';
import { messageOf } from '../../../protocols/errors.ts';
import { overdueRenewal } from '../../../roles/operator/concerns/credential.ts';
import { DAMAGE_FIX } from '../../../roles/operator/concerns/store.ts';
import { Ailment, type Check, examine } from '../../../roles/operator/doctor.ts';
import type { Platform } from '../../../roles/ports/platform.ts';
import type { Config } from '../../config/config.ts';
import { modelsOf } from '../../model/try-provider.ts';
import { encryptionOf } from '../../store/encryption.ts';
import type { Core } from '../core.ts';
import { healthOfOrg } from '../health/health.ts';
import type { HealthParts } from '../health/parts.ts';
import { ownCredentialGap, partnerCredentialGap } from '../org-nodes.ts';
import { ownRevocation } from '../retirement.ts';
import { clusterChecks, type DoctorParts } from './doctor-cluster.ts';
import { authorities, git, proxy } from './doctor-network.ts';
import { assertPartnerClocks, partnerChecks } from './doctor-partners.ts';

export function composeDoctor(parts: DoctorParts): Handlers<typeof DOCTOR_ENDPOINTS> {
  const { core, roles } = parts;
  const { config } = parts.loaded;
  const { platform } = core;
  const checks = [
    ...overlayChecks(core),
    { name: 'peers', look: () => peers(core) },
    { name: 'clock', look: async () => clock(core, roles) },
    { name: 'credential', look: async () => credential(core) },
    { name: 'policy', look: async () => policy(core) },
    { name: 'store', look: () => store(config, core) },
    { name: 'encryption', look: () => encryption(config) },
    { name: 'proxy', look: () => proxy(config, platform) },
    { name: 'authorities', look: async () => authorities() },
    ...clusterChecks(parts),
    ...(roles.model === undefined ? [] : modelChecks(config)),
    ...(platform.client ? [{ name: platform.name, look: () => probeForge(platform) }] : []),
    ...(platform.client && config.node.roles.includes('general')
      ? [{ name: 'git', look: () => git(config, platform) }]
      : []),
    { name: 'health', look: () => health(parts) },
  ];
  const partners = () => partnerChecks(roles.others?.partners(), core.roster.members());
  return { doctor: () => examine([...checks, ...partners()], core.runtime) };
}

/** The other checks try only this node, which may have no model and no GitHub credential. */
async function health(parts: HealthParts): Promise<string> {
  const [first, ...others] = (await healthOfOrg(parts)).concerns;
  if (first === undefined) return 'no node reports a problem';
  const more = others.length === 0 ? '' : ` (and ${others.length} more: mindmesh status)`;
  const where = first.nodes === undefined ? '' : `on ${first.nodes.join(', ')}: `;
  throw new Ailment(`${where}${first.problem}${more}`, first.fix, { isMild: true });
}

function overlayChecks({ overlay }: Core): readonly Check[] {
  return overlay.sources().map(({ name, addresses }) => ({
    name,
    look: async () => {
      const found = await addresses().catch((error: unknown) => {
        throw new Ailment(messageOf(error), 'Check the overlay section of the configuration, and `tailscale status`.');
      });
      if (found.length > 0) return `found ${found.length} machines with nodes of this org`;
      const fix =
        'Give the other machines one of the tags in overlay.tags, and make them visible to this one in the ACLs.';
      throw new Ailment('found no machine with a node of this org', fix);
    },
  }));
}

/** Highest number of peers that are called. */
const CALLED = 16;

async function peers({ roster, mesh, card }: Core): Promise<string> {
  const others = roster.members().filter(({ peer, live }) => live && peer !== card.peer);
  const called = others.filter(({ peer }) => mesh.connected().includes(peer)).slice(0, CALLED);
  const times = await Promise.allSettled(called.map(({ peer }) => mesh.ping(peer)));
  const silent = called.filter((_, i) => times[i]?.status === 'rejected').map(({ presence }) => presence.card.name);
  if (silent.length > 0) {
    throw new Ailment(`${silent.join(', ')} did not respond`, 'Check the network between the nodes, and their logs.');
  }
  const slowest = Math.max(0, ...times.flatMap((time) => (time.status === 'fulfilled' ? [time.value] : [])));
  const answers = called.length === 0 ? '' : `, ${called.length} responded within ${Math.ceil(slowest)} ms`;
  return `${others.length} live${answers}`;
}

/** From here on, credentials and timestamps suffer. */
const DRIFT_MS = 30_000;

function clock({ roster, card }: Core, { others }: HealthParts['roles']): string {
  const drifts = roster
    .members()
    .filter(({ peer }) => peer !== card.peer)
    .map(({ driftMs, presence }) => ({ driftMs, name: presence.card.name }));
  const [worst] = drifts.sort((a, b) => Math.abs(b.driftMs) - Math.abs(a.driftMs));
  if (worst === undefined || Math.abs(worst.driftMs) < DRIFT_MS) {
    assertPartnerClocks(others?.partners());
    return worst === undefined ? 'there is no other node to compare it with' : 'in sync with the other nodes';
  }
  const seconds = Math.round(Math.abs(worst.driftMs) / 1_000);
  throw new Ailment(`differs from that of ${worst.name} by ${seconds} s`, 'Synchronize both with a time server.');
}

function credential(core: Core): string {
  const gap = ownRevocation(core) ?? ownCredentialGap(core) ?? partnerCredentialGap(core);
  if (gap !== undefined) throw new Ailment(gap.message, gap.fix);
  const facts = core.membership.facts();
  const fix = '`mindmesh org nodes` shows how to get one.';
  if (facts?.problem !== undefined) throw new Ailment(facts.problem, fix);
  if (facts?.endsAt === undefined) {
    return core.orgPolicy.orgs().length === 0
      ? 'not required in this org'
      : 'not required: only orchestrators connect to partners';
  }
  const end = new Date(facts.endsAt).toISOString();
  if (facts.endsAt <= core.runtime.wall()) throw new Ailment(`it expired at ${end}`, fix);
  const [overdue] = overdueRenewal(facts.endsAt - core.runtime.wall());
  if (overdue !== undefined) throw new Ailment(overdue.problem, overdue.fix, { isMild: true });
  return `valid until ${end}`;
}

function policy({ orgPolicy }: Core): string {
  if (orgPolicy.problem !== undefined)
    throw new Ailment(orgPolicy.problem, 'Fix the file, and check it with `mindmesh policy test`.');
  const orgs = orgPolicy.orgs();
  return orgs.length === 0 ? 'no partner orgs' : `partner orgs: ${orgs.map(({ name }) => name).join(', ')}`;
}

/** A disk that needs longer for each write slows down every acknowledgement. */
const SLOW_SYNC_MS = 100;

async function store({ node }: Config, { store: { damage } }: Core): Promise<string> {
  await damage.look();
  if (damage.problem !== undefined) throw new Ailment(`it is damaged: ${damage.problem}`, DAMAGE_FIX);
  const file = join(node.dataDir, `doctor-${process.pid}`);
  const startedAt = performance.now();
  try {
    await using handle = await open(file, 'w', 0o600);
    await handle.write('written by mindmesh doctor');
    await handle.sync();
  } catch (error) {
    throw new Ailment(`cannot write to ${node.dataDir}: ${messageOf(error)}`, 'Free space, or correct its owner.');
  } finally {
    await rm(file, { force: true });
  }
  const took = Math.ceil(performance.now() - startedAt);
  if (took < SLOW_SYNC_MS) return `writes and syncs in ${took} ms`;
  const fix = 'Put node.dataDir on a local SSD: each acknowledgement waits for the disk.';
  throw new Ailment(`takes ${took} ms to write and sync`, fix, { isMild: true });
}

async function encryption({ node }: Config): Promise<string> {
  const found = await encryptionOf(node.dataDir);
  if (found === 'encrypted') return 'the disk is encrypted';
  const problem =
    found === 'plain' ? 'the disk is not encrypted by the OS' : 'cannot determine whether the disk is encrypted';
  const fix = `Put ${node.dataDir} on an encrypted volume, such as LUKS. Ignore this if the hardware or the provider encrypts it.`;
  throw new Ailment(problem, fix, { isMild: true });
}

function modelChecks({ model }: Config): readonly Check[] {
  const main = { ...model, models: [{ name: model.name }] };
  const isUsed = model.apiKey !== undefined || model.baseUrl !== undefined;
  return [...(isUsed ? [{ ...main, name: model.provider }] : []), ...model.providers].map((provider) => ({
    name: `models of ${provider.name}`,
    look: async () => {
      const wanted = provider.models.map(({ name }) => name);
      const offered = await modelsOf(provider, wanted.join(', '));
      const missing = offered === undefined ? [] : wanted.filter((name) => !offered.includes(name));
      if (missing.length === 0) return offered === undefined ? 'reachable' : `available: ${wanted.join(', ')}`;
      const fix = 'Configure models that it offers, or ask your provider for access.';
      throw new Ailment(`the provider does not list ${missing.join(', ')}`, fix, { isMild: true });
    },
  }));
}

async function probeForge({ client }: Platform): Promise<string> {
  await client?.probe();
  return 'authenticated';
}
