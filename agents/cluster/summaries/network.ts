import { readObject, readObjects, readPairs, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { formatSelector, selectObjects } from '../selectors.ts';
import { formatPods, type Related, type Summarizers, type Summary, toSummary } from './summary.ts';
import { listContainers } from './workloads.ts';

export const NETWORK_SUMMARIES: Summarizers = {
  services: { related: ['endpointslices', 'pods'], summarize: summarizeService },
  'endpointslices.discovery.k8s.io': {
    summarize: (slice) => {
      const { text, isUnhealthy } = summarizeEndpoints([slice]);
      const ports = readObjects(slice, 'ports').map(({ port }) => port);
      return {
        text: `Service ${readService(slice) ?? 'none'}, ports ${ports.join(' ') || 'none'}, ${text}`,
        isUnhealthy,
      };
    },
  },
  'networkpolicies.networking.k8s.io': { related: ['pods'], summarize: summarizePolicy },
};

function summarizeService(service: JsonObject, { endpointslices, pods }: Related): Summary {
  const [spec, name] = [readObject(service, 'spec'), readText(service, 'metadata.name')];
  if (spec.type === 'ExternalName') return { text: `ExternalName ${spec.externalName}` };
  const ports = readObjects(spec, 'ports');
  const selector = readPairs(spec, 'selector');
  const endpoints = endpointslices && summarizeEndpoints(endpointslices.filter((slice) => readService(slice) === name));
  const { text, isUnhealthy } = toSummary(
    [
      readText(spec, 'type'),
      `ports ${ports.map((port) => `${port.port}→${formatPort(port.targetPort ?? port.port, port)}`).join(' ')}`,
      `selector ${selector || 'none'}`,
      endpoints?.text,
    ],
    [
      ...(pods && selector ? listSelectorProblems(spec, pods) : []),
      spec.type === 'LoadBalancer' &&
        readObjects(service, 'status.loadBalancer.ingress').length === 0 &&
        'the load balancer has no address',
    ],
  );
  return { text, isUnhealthy: isUnhealthy || endpoints?.isUnhealthy };
}

function listSelectorProblems(spec: JsonObject, pods: readonly JsonObject[]): string[] {
  const matchLabels = readObject(spec, 'selector');
  const selected = selectObjects(pods, { matchLabels });
  if (selected.length === 0) return [joinParts(['selects no Pod', formatNearMisses(matchLabels, pods)], ' ')];
  return listPortProblems(spec, selected);
}

/** A container can listen on a port that it does not declare, so a number is only compared if the Pods declare any. */
export function listPortProblems(serviceSpec: JsonObject, selectedPods: readonly JsonObject[]): string[] {
  const declared = selectedPods.flatMap(listContainers).flatMap((container) => readObjects(container, 'ports'));
  const texts = declared.map((port) => formatPort(port.containerPort, port) + (port.name ? ` (${port.name})` : ''));
  const others = declared.length === 0 ? '' : ` (declared: ${formatSome([...new Set(texts)])})`;
  return readObjects(serviceSpec, 'ports').flatMap((port) => {
    const target = port.targetPort ?? port.port;
    const [wanted, isNamed] = [formatPort(target, port), typeof target === 'string'];
    if (declared.some((each) => formatPort(isNamed ? each.name : each.containerPort, each) === wanted)) return [];
    if (isNamed) return `no selected Pod has a port named ${wanted}${others}`;
    return declared.length === 0 ? [] : `no selected Pod declares the target port ${wanted}${others}`;
  });
}

/** `53/UDP`, or only `80` for TCP. */
function formatPort(port: unknown, { protocol = 'TCP' }: JsonObject): string {
  return protocol === 'TCP' ? String(port) : `${port}/${protocol}`;
}

/** Shows what Pods have under the keys of a selector that matches none, the most similar first. */
function formatNearMisses(wanted: JsonObject, pods: readonly JsonObject[]): string {
  const keys = Object.keys(wanted);
  const countMatches = (labels: JsonObject) => keys.filter((key) => labels[key] === wanted[key]).length;
  const texts = pods
    .map((pod) => readObject(pod, 'metadata.labels'))
    .sort((a, b) => countMatches(b) - countMatches(a))
    .map((labels) =>
      joinParts(
        keys.map((key) => key in labels && `${key}=${labels[key]}`),
        ',',
      ),
    )
    .filter(Boolean);
  return texts.length === 0
    ? ''
    : `(Pods have ${formatSome(
        [...new Set(texts)].map((text) => `{${text}}`),
        3,
      )})`;
}

function readService(slice: JsonObject): unknown {
  return readObject(slice, 'metadata.labels')['kubernetes.io/service-name'];
}

function summarizeEndpoints(slices: readonly JsonObject[]): Summary {
  const endpoints = slices.flatMap((slice) => readObjects(slice, 'endpoints'));
  // A missing condition means ready. With two IP families, a Pod is in two slices.
  const listNames = (isReady: boolean) => [
    ...new Set(
      endpoints
        .filter((endpoint) => (readText(endpoint, 'conditions.ready') !== 'false') === isReady)
        .map((endpoint) => readText(endpoint, 'targetRef.name') || readTexts(endpoint, 'addresses').join(' ')),
    ),
  ];
  const [ready, unready] = [listNames(true), listNames(false)];
  const text = joinParts([
    ready.length === 0 ? 'no ready endpoints' : `ready endpoints: ${ready.length} (${formatSome(ready, 3)})`,
    unready.length > 0 && `not ready: ${unready.length} (${formatSome(unready, 3)})`,
  ]);
  return { text, isUnhealthy: ready.length === 0 };
}

/** https://kubernetes.io/docs/concepts/services-networking/network-policies/ */
function summarizePolicy(policy: JsonObject, { pods }: Related): Summary {
  const spec = readObject(policy, 'spec');
  const selector = readObject(spec, 'podSelector');
  const selected = pods && selectObjects(pods, selector);
  const types = spec.policyTypes === undefined ? ['Ingress'] : readTexts(spec, 'policyTypes');
  const directions = types.map((type) => {
    const [field, side] = type === 'Egress' ? ['egress', 'to'] : ['ingress', 'from'];
    const rules = readObjects(spec, field).map((rule) => {
      const peers = readObjects(rule, side).map((peer) => formatPeer(peer, pods));
      const ports = readObjects(rule, 'ports').map(
        (port) =>
          `${joinParts([readText(port, 'port'), readText(port, 'endPort')], '-') || 'all'}/${port.protocol ?? 'TCP'}`,
      );
      return `${side} ${peers.join(' or ') || 'anywhere'} on ${ports.join(' ') || 'all ports'}`;
    });
    return rules.length === 0 ? `allows no ${field}` : `allows ${field} ${rules.join(', and ')}`;
  });
  const subject = `podSelector {${formatSelector(selector)}}${selected ? ` selects ${formatPods(selected)}` : ''}`;
  return { text: [subject, ...directions].join('; '), isUnhealthy: selected?.length === 0 };
}

function formatPeer(peer: JsonObject, pods: readonly JsonObject[] | undefined): string {
  if (peer.ipBlock !== undefined)
    return [readText(peer, 'ipBlock.cidr'), ...readTexts(peer, 'ipBlock.except')].join(' except ');
  const selector = readObject(peer, 'podSelector');
  const who = formatSelector(selector) === '' ? 'all Pods' : `Pods {${formatSelector(selector)}}`;
  if (peer.namespaceSelector === undefined)
    return `${who} of this namespace${pods && selectObjects(pods, selector).length === 0 ? ' (matches no Pod)' : ''}`;
  const namespaces = formatSelector(readObject(peer, 'namespaceSelector'));
  return `${who} of ${namespaces === '' ? 'all namespaces' : `namespaces {${namespaces}}`}`;
}
