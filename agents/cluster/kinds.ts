import * as z from 'zod';
import { findNearest } from '#protocols/settings/nearest.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import {
  type ClusterKind,
  type ClusterReader,
  COMMON_KINDS,
  type Discovery,
  formatKind,
  namesSecrets,
} from '#roles/ports/node-tools.ts';
import { joinParts } from '../context/tools/node-tool.ts';
import { formatSome } from './render.ts';

export const KindSchema = z
  .string()
  .regex(/^[A-Za-z][A-Za-z0-9.-]{0,300}$/)
  .describe('Any but Secrets, as for kubectl: pods, netpol, certificates.cert-manager.io.');

export const CACHE_MS = 10 * MINUTE_MS;
/** An unknown kind may have been installed since. */
const CACHE_AFTER_MISS_MS = 2_000;
const MAX_SUGGESTIONS = 40;
/** The kind Endpoints is deprecated, and the role does not grant it. */
const ENDPOINTS_NOTE = 'Endpoints are shown with their Service. The kind endpointslices has their addresses.';

type Resolution = { readonly kind: ClusterKind; readonly note?: string } | { readonly refusal: string };

/** Finds a kind as kubectl does, but reports a name that several custom resources have instead of choosing one. */
export async function resolveKind(given: string, cluster: ClusterReader, signal: AbortSignal): Promise<Resolution> {
  const name = given.toLowerCase();
  if (namesSecrets(name)) return { refusal: 'Secrets are never read. Events of a Pod report a missing Secret or key.' };
  const [common] = findKinds(name, Object.values(COMMON_KINDS));
  if (/^(?:ep|endpoints?)$/.test(name)) return { kind: COMMON_KINDS.services, note: ENDPOINTS_NOTE };
  if (common?.group === 'metrics.k8s.io') return { kind: COMMON_KINDS[common.isNamespaced ? 'pods' : 'nodes'] };
  // Network plugins have policies of the same name, which only discovery reveals.
  if (common !== undefined && common !== COMMON_KINDS.networkpolicies) return { kind: common };
  let discovery = await cluster.discover(CACHE_MS, signal);
  if (findKinds(name, discovery.kinds).length === 0) discovery = await cluster.discover(CACHE_AFTER_MISS_MS, signal);
  const found = findKinds(name, discovery.kinds);
  const kind = found.find(({ group }) => isBuiltInGroup(group)) ?? found[0];
  if (kind === undefined) return { refusal: describeMiss(name, discovery) };
  const others = found.filter((other) => other !== kind && !isBuiltInGroup(other.group)).map(formatKind);
  if (others.length === 0) return { kind };
  const namesakes = formatSome(others, MAX_SUGGESTIONS);
  return isBuiltInGroup(kind.group)
    ? { kind, note: `This is ${formatKind(kind)}. The cluster also has ${namesakes}.` }
    : { refusal: `The kind is ambiguous. Specify one of ${formatKind(kind)}, ${namesakes}.` };
}

/** Groups of subprojects, like `gateway.networking.k8s.io`, are not built in. */
export function isBuiltInGroup(group: string): boolean {
  return /^(?:[a-z]*|(?:[a-z]+|rbac\.authorization|[a-z]+\.apiserver)\.k8s\.io)$/.test(group);
}

function findKinds(name: string, kinds: readonly ClusterKind[]): ClusterKind[] {
  const [first = '', ...rest] = name.split('.');
  const suffix = rest.join('.');
  return kinds.filter(
    ({ plural, aliases, group, version }) =>
      [plural, ...aliases].includes(first) && ['', group, joinParts([version, group], '.')].includes(suffix),
  );
}

/** Names what the cluster has, so that the next call need not guess. */
function describeMiss(name: string, { kinds, unavailableGroups }: Discovery): string {
  const [first = '', ...rest] = name.split('.');
  const similar = kinds.filter(
    (kind) => formatKind(kind).includes(first) || (rest.length > 0 && kind.group === rest.join('.')),
  );
  const names = [...Object.values(COMMON_KINDS), ...kinds].flatMap(({ plural, aliases }) => [...aliases, plural]);
  const nearest = findNearest(first, names);
  const groups = [...new Set(kinds.map(({ group }) => group).filter((group) => !isBuiltInGroup(group)))];
  return joinParts(
    [
      'The cluster has no such kind.',
      (similar.length > 0 && `It has ${formatSome(similar.map(formatKind), MAX_SUGGESTIONS)}.`) ||
        (nearest !== undefined && `Did you mean ${nearest}?`) ||
        (groups.length > 0 && `Pass a group as the kind to get its kinds: ${formatSome(groups, MAX_SUGGESTIONS)}.`),
      unavailableGroups.length > 0 && `Discovery failed for ${formatSome(unavailableGroups)}.`,
    ],
    ' ',
  );
}
