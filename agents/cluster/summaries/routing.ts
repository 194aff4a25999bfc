import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { listByName } from '../lookups.ts';
import { formatSome } from '../render.ts';
import {
  formatFields,
  listProblems,
  type Related,
  readName,
  type Summarizers,
  type Summary,
  toSummary,
} from './summary.ts';

export const ROUTING_SUMMARIES: Summarizers = {
  'ingresses.networking.k8s.io': { related: ['ingressclasses', 'services'], summarize: summarizeIngress },
  'ingressclasses.networking.k8s.io': {
    summarize: (each) => toSummary([formatFields(each, 'spec', 'controller'), isDefaultClass(each) && 'default']),
  },
  'gatewayclasses.gateway.networking.k8s.io': {
    summarize: (each) => toSummary([formatFields(each, 'spec', 'controllerName')], listProblems(each)),
  },
  'gateways.gateway.networking.k8s.io': { summarize: summarizeGateway },
  'httproutes.gateway.networking.k8s.io': { summarize: summarizeRoute },
  'grpcroutes.gateway.networking.k8s.io': { summarize: summarizeRoute },
};

function isDefaultClass(ingressClass: JsonObject): boolean {
  return readObject(ingressClass, 'metadata.annotations')['ingressclass.kubernetes.io/is-default-class'] === 'true';
}

function summarizeIngress(ingress: JsonObject, { ingressclasses, services }: Related): Summary {
  const hosts = readObjects(ingress, 'spec.rules').map((rule) => readText(rule, 'host') || '*');
  const targets = listPaths(ingress).map(({ from, backend }) => `${from}→${formatBackend(backend)}`);
  const addresses = readObjects(ingress, 'status.loadBalancer.ingress').map(({ ip, hostname }) => ip ?? hostname);
  return toSummary(
    [
      `class ${readText(ingress, 'spec.ingressClassName') || readAnnotatedClass(ingress) || 'none'}`,
      formatSome(targets) || formatSome(hosts),
      `address ${addresses.join(' ') || 'none'}`,
    ],
    [ingressclasses && findClassProblem(ingress, ingressclasses), ...listBackendProblems(ingress, services)],
  );
}

function listPaths(ingress: JsonObject): { readonly from: string; readonly backend: JsonObject }[] {
  return [
    ...readObjects(ingress, 'spec.rules').flatMap((rule) =>
      readObjects(rule, 'http.paths').map((path) => ({
        from: `${rule.host ?? '*'}${readText(path, 'path').replace(/\?.*/s, '')}`,
        backend: readObject(path, 'backend'),
      })),
    ),
    { from: 'default', backend: readObject(ingress, 'spec.defaultBackend') },
  ].filter(({ backend }) => backend.service !== undefined || backend.resource !== undefined);
}

export function listBackendProblems(ingress: JsonObject, services: Related['services']): string[] {
  return [
    ...new Set(listPaths(ingress).flatMap(({ backend }) => findBackendProblem(backend, ingress, services) || [])),
  ];
}

/** Controllers accept this annotation without an IngressClass. */
function readAnnotatedClass(ingress: JsonObject): unknown {
  return readObject(ingress, 'metadata.annotations')['kubernetes.io/ingress.class'];
}

export function findClassProblem(ingress: JsonObject, classes: readonly JsonObject[]): string | false {
  const name = readText(ingress, 'spec.ingressClassName');
  const known = `(the cluster has ${formatSome(classes.map(readName)) || 'none'})`;
  if (name !== '') return !classes.map(readName).includes(name) && `the IngressClass ${name} does not exist ${known}`;
  return (
    readAnnotatedClass(ingress) === undefined &&
    !classes.some(isDefaultClass) &&
    `no IngressClass is the default ${known}`
  );
}

function readPort(backend: JsonObject): string {
  return readText(backend, 'port.number') || readText(backend, 'port.name');
}

/** With this port, load balancer controllers take the name for that of an action in an annotation, not of a Service. */
const ACTION_PORT = 'use-annotation';

function formatBackend(backend: JsonObject): string {
  const service = readObject(backend, 'service');
  if (service.name === undefined) return `${readText(backend, 'resource.kind')} ${readText(backend, 'resource.name')}`;
  return readPort(service) === ACTION_PORT ? `action ${service.name}` : `${service.name}:${readPort(service)}`;
}

function findBackendProblem(backend: JsonObject, ingress: JsonObject, services: Related['services']): string | false {
  const service = readObject(backend, 'service');
  if (readPort(service) !== ACTION_PORT)
    return service.name !== undefined && services !== undefined && findServiceProblem(service, services);
  const annotations = Object.keys(readObject(ingress, 'metadata.annotations'));
  return (
    !annotations.some((key) => key.endsWith(`/actions.${service.name}`)) &&
    `no annotation defines the action ${service.name}`
  );
}

function findServiceProblem(backend: JsonObject, services: readonly JsonObject[]): string | false {
  const [service] = listByName(services, backend.name);
  if (service === undefined) return `the Service ${backend.name} does not exist`;
  const ports = readObjects(service, 'spec.ports').flatMap(({ port, name }) => [String(port), name]);
  return (
    ports.length > 0 &&
    readText(service, 'spec.type') !== 'ExternalName' &&
    !ports.includes(readPort(backend)) &&
    `the Service ${backend.name} has no port ${readPort(backend)}`
  );
}

function summarizeGateway(gateway: JsonObject): Summary {
  const listeners = readObjects(gateway, 'spec.listeners').map(
    ({ name, protocol, hostname = '*', port }) => `${name} ${protocol} ${hostname}:${port}`,
  );
  return toSummary(
    [formatFields(gateway, 'spec', 'gatewayClassName'), `listeners ${formatSome(listeners)}`],
    [
      ...listProblems(gateway),
      ...readObjects(gateway, 'status.listeners').flatMap((listener) =>
        listProblems(listener, 'conditions').map((problem) => `listener ${listener.name} ${problem}`),
      ),
    ],
  );
}

function summarizeRoute(route: JsonObject): Summary {
  const formatReference = (reference: JsonObject) =>
    joinParts(
      [joinParts([readText(reference, 'namespace'), readText(reference, 'name')], '/'), readText(reference, 'port')],
      ':',
    );
  const backends = readObjects(route, 'spec.rules').flatMap((rule) => readObjects(rule, 'backendRefs'));
  const parents = readObjects(route, 'status.parents');
  return toSummary(
    [
      `hosts ${formatSome(readTexts(route, 'spec.hostnames')) || '*'}`,
      `parents ${formatSome(readObjects(route, 'spec.parentRefs').map(formatReference)) || 'none'}`,
      `backends ${formatSome([...new Set(backends.map(formatReference))]) || 'none'}`,
    ],
    [
      parents.length === 0 && 'no controller has accepted it',
      ...parents.flatMap((parent) => listProblems(parent, 'conditions')),
    ],
  );
}
