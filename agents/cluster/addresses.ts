import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { listByName } from './lookups.ts';
import { formatSome } from './render.ts';
import { readName } from './summaries/summary.ts';
import { suggestsSecret } from './withhold.ts';

/**
 * The values of variables are withheld, and `admin:12345` looks like an address. So the node compares them with the
 * Services itself, without resolving a name or connecting to it, and shows only what is known from elsewhere.
 */

/** `host` and `port` may be a user and a password. Show them only through `formatAddress`. */
export interface Address {
  readonly container: string;
  /** Or the key of `configMap`, or empty for an argument. */
  readonly variable: string;
  readonly configMap?: string;
  readonly host: string;
  readonly port?: number;
  readonly service?: JsonObject;
  readonly problem?: 'no-service' | 'no-port';
}

const MAX_ADDRESS_CHARS = 2_000;
/** No `@` may follow the host, because the apparent host would then be part of the credentials. */
const ADDRESS = /^(?:([a-z][a-z\d+:]*):\/{2,3}(?:[^/?#]*@)?)?([a-z][a-z\d.-]*)(?::(\d{2,5}))?([/?#;][^@]*)?$/i;
const BARE_HOST = /^[a-z][a-z\d.-]{0,252}$/;
/** SHIPPING_SERVICE holds no PIN, and AUTH_URL no password that would be shown. */
const ADDRESS_KEY = /(?:ur[li]|addr(?:ess)?|host|endpoint|service)$/i;
const HOST_KEY = /host|addr|server/i;
const MAX_TEXT_CHARS = 100_000;
const MAX_TEXT_ADDRESSES = 20;
const DEFAULT_PORTS: ReadonlyMap<string, number> = new Map(Object.entries({ http: 80, https: 443 }));

type Setting = Pick<Address, 'variable' | 'configMap'> & { readonly value: string };

/**
 * Returns the variables, arguments and settings in ConfigMaps that look like an address in the cluster.
 * @param services all those of `namespace`, and all or none of each other namespace
 * @param configMaps of `namespace`, with the result of `findAddresses` in the place of each value
 */
export function listAddresses(
  podSpec: JsonObject,
  namespace: string,
  services: readonly JsonObject[],
  configMaps: readonly JsonObject[] = [],
): Address[] {
  const aliases = readObjects(podSpec, 'hostAliases').flatMap((alias) => readTexts(alias, 'hostnames'));
  return [...readObjects(podSpec, 'initContainers'), ...readObjects(podSpec, 'containers')].flatMap((container) =>
    listSettings(container, podSpec, configMaps).flatMap(({ value, ...place }): Address | [] => {
      const isSecret = suggestsSecret(place.variable) && !ADDRESS_KEY.test(place.variable);
      const parsed = isSecret ? undefined : parse(place.variable, value);
      if (parsed === undefined || ['localhost', ...aliases].includes(parsed.host)) return [];
      const found = findService(parsed.host, namespace, services);
      if (found === undefined || (parsed.port === undefined && found.service === undefined)) return [];
      const { service } = found;
      const problem = service === undefined ? 'no-service' : acceptsPort(service, parsed.port) ? undefined : 'no-port';
      return { container: readText(container, 'name'), ...place, ...parsed, service, problem };
    }),
  );
}

function listSettings(container: JsonObject, podSpec: JsonObject, configMaps: readonly JsonObject[]): Setting[] {
  const readMap = (configMap: string, key = ''): Setting[] => {
    const [map] = listByName(configMaps, configMap);
    return Object.entries(readObject(map, 'data'))
      .filter(([variable]) => key === '' || variable === key)
      .flatMap(([variable, values]) => [values].flat().map((value) => ({ variable, configMap, value: String(value) })));
  };
  const mounted = readObjects(container, 'volumeMounts').map(({ name }) => name);
  const volumes = readObjects(podSpec, 'volumes').filter(({ name }) => mounted.includes(name));
  return [
    ...readObjects(container, 'env').flatMap((entry) => {
      const source = readObject(entry, 'valueFrom.configMapKeyRef');
      const literal = { variable: readText(entry, 'name'), value: readText(entry, 'value') };
      return 'name' in source ? readMap(readText(source, 'name'), readText(source, 'key')) : literal;
    }),
    ...readObjects(container, 'envFrom').flatMap((source) => readMap(readText(source, 'configMapRef.name'))),
    ...volumes.flatMap((volume) => readMap(readText(volume, 'configMap.name'))),
    ...findAddresses('', readTexts(container, 'args').join(' ')).map((value) => ({ variable: '', value })),
  ];
}

/** Returns the words of a text, such as a file of settings, that look like an address. */
export function findAddresses(key: string, text: string): string[] {
  if (parse(key, text)) return [text];
  const words = text.slice(0, MAX_TEXT_CHARS).split(/[\s"'`,;=(){}<>[\]]+/);
  return [...new Set(words.filter((word) => word.includes(':') && parse('', word)))].slice(0, MAX_TEXT_ADDRESSES);
}

/** Requires a port unless the key announces a host, because the host of a URL like `s3://backups` is no server. */
function parse(key: string, value: string): Pick<Address, 'host' | 'port'> | undefined {
  if (HOST_KEY.test(key) && BARE_HOST.test(value)) return { host: value };
  const [, scheme = '', host, digits, rest] = (value.length <= MAX_ADDRESS_CHARS && ADDRESS.exec(value)) || [];
  const port = digits === undefined ? DEFAULT_PORTS.get(scheme.toLowerCase()) : Number(digits);
  if (host === undefined || port === undefined || port > 65_535 || (scheme === '' && rest?.startsWith('/') === false))
    return undefined;
  return { host: host.toLowerCase(), port };
}

/**
 * Returns nothing for a host outside the cluster, or in a namespace whose Services are unknown.
 * https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/
 */
function findService(
  host: string,
  own: string,
  services: readonly JsonObject[],
): { readonly service?: JsonObject } | undefined {
  const labels = host.replace(/\.svc(?:\..*)?$/, '').split('.');
  const [name, namespace] = labels.length === 1 ? [host, own] : labels.slice(-2);
  const isNeighbour = (service: JsonObject) => readText(service, 'metadata.namespace') === namespace;
  const service = listByName(services, name).find(isNeighbour);
  if (service !== undefined) return { service };
  // `api.example.dev` is more likely a public name than a Pod in the namespace `dev`.
  const isInternal = labels.length <= 2 || /\.svc(?:\.|$)/.test(host);
  return isInternal && (namespace === own || services.some(isNeighbour)) ? {} : undefined;
}

/** A Service without a cluster IP is only a name in DNS, so every port works. */
export function acceptsPort(service: JsonObject, port: number | undefined): boolean {
  const isOnlyName =
    readText(service, 'spec.clusterIP') === 'None' || readText(service, 'spec.type') === 'ExternalName';
  return isOnlyName || port === undefined || listPorts(service).includes(String(port));
}

function listPorts(service: JsonObject): string[] {
  return readObjects(service, 'spec.ports').map((port) => readText(port, 'port'));
}

/**
 * Shows a port only if the Service or a log has it: a Service named `admin` must not reveal `admin:12345`.
 * @param isAllowed whether a rule allows the whole value
 */
export function formatAddress(address: Address, maskedLogLines: readonly string[] = [], isAllowed = false): string {
  const { container, variable, configMap, host, port, service, problem } = address;
  const text = port === undefined ? host : `${host}:${port}`;
  const pattern = new RegExp(`(?<![\\w.-])${text.replace(/\W/g, '\\$&')}(?![\\w@-])`, 'i');
  const logged = isAllowed || maskedLogLines.some((line) => pattern.test(line)) ? ` (${text})` : '';
  const subject = configMap
    ? `key ${variable}${logged} of ConfigMap ${configMap}`
    : `${variable ? `variable ${variable}` : 'an argument'}${logged} of container ${container}`;
  if (service === undefined) return `${subject} looks like an address, but names no Service`;
  const [name, ports] = [`${readText(service, 'metadata.namespace')}/${readName(service)}`, listPorts(service)];
  if (problem === 'no-port')
    return `${subject} names the Service ${name}, but none of its ports (${formatSome(ports)})`;
  return `${subject} names the Service ${name}${ports.includes(String(port)) ? `, port ${port}` : ''}`;
}
