import { readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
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
  readonly variable: string;
  readonly host: string;
  readonly port?: number;
  readonly service?: JsonObject;
  readonly problem?: 'no-service' | 'no-port';
}

const MAX_ADDRESS_CHARS = 2_000;
/** No `@` may follow the host, because the apparent host would then be part of the credentials. */
const ADDRESS = /^(?:([a-z][a-z\d+:]*):\/{2,3}(?:[^/?#]*@)?)?([a-z][a-z\d.-]*)(?::(\d{2,5}))?([/?#;][^@]*)?$/i;
const DEFAULT_PORTS: ReadonlyMap<string, number> = new Map(Object.entries({ http: 80, https: 443 }));

/**
 * Returns the literal variables that look like an address in the cluster.
 * @param services all those of `namespace`, and all or none of each other namespace
 */
export function listAddresses(podSpec: JsonObject, namespace: string, services: readonly JsonObject[]): Address[] {
  const aliases = readObjects(podSpec, 'hostAliases').flatMap((alias) => readTexts(alias, 'hostnames'));
  return [...readObjects(podSpec, 'initContainers'), ...readObjects(podSpec, 'containers')].flatMap((container) =>
    readObjects(container, 'env').flatMap((entry): Address | [] => {
      const variable = readText(entry, 'name');
      // SHIPPING_ADDR holds no PIN.
      const parsed = suggestsSecret(variable.replace(/ping/gi, '_')) ? undefined : parse(readText(entry, 'value'));
      if (parsed === undefined || ['localhost', ...aliases].includes(parsed.host)) return [];
      const found = findService(parsed.host, namespace, services);
      if (found === undefined) return [];
      const { service } = found;
      const problem = service === undefined ? 'no-service' : acceptsPort(service, parsed.port) ? undefined : 'no-port';
      return { container: readText(container, 'name'), variable, ...parsed, service, problem };
    }),
  );
}

/** Requires a port, because the host of a URL like `s3://backups` is no server. */
function parse(value: string): { readonly host: string; readonly port: number } | undefined {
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
  const neighbours = services.filter((service) => readText(service, 'metadata.namespace') === namespace);
  const service = neighbours.find((each) => readName(each) === name);
  if (service !== undefined) return { service };
  // `api.example.dev` is more likely a public name than a Pod in the namespace `dev`.
  const isInternal = labels.length <= 2 || /\.svc(?:\.|$)/.test(host);
  return isInternal && (namespace === own || neighbours.length > 0) ? {} : undefined;
}

/** A Service without a cluster IP is only a name in DNS, so every port works. */
function acceptsPort(service: JsonObject, port: number): boolean {
  const isOnlyName =
    readText(service, 'spec.clusterIP') === 'None' || readText(service, 'spec.type') === 'ExternalName';
  return isOnlyName || listPorts(service).includes(String(port));
}

function listPorts(service: JsonObject): string[] {
  return readObjects(service, 'spec.ports').map((port) => readText(port, 'port'));
}

/** Shows a port only if the Service or a log has it: a Service named `admin` must not reveal `admin:12345`. */
export function formatAddress(address: Address, maskedLogLines: readonly string[] = []): string {
  const { container, variable, host, port, service, problem } = address;
  const text = port === undefined ? host : `${host}:${port}`;
  const pattern = new RegExp(`(?<![\\w.-])${text.replace(/\W/g, '\\$&')}(?![\\w@-])`, 'i');
  const logged = maskedLogLines.some((line) => pattern.test(line)) ? ` (${text})` : '';
  const subject = `variable ${variable}${logged} of container ${container}`;
  if (service === undefined) return `${subject} looks like an address, but names no Service`;
  const [name, ports] = [`${readText(service, 'metadata.namespace')}/${readName(service)}`, listPorts(service)];
  if (problem === 'no-port')
    return `${subject} names the Service ${name}, but none of its ports (${formatSome(ports)})`;
  return `${subject} names the Service ${name}${ports.includes(String(port)) ? `, port ${port}` : ''}`;
}
