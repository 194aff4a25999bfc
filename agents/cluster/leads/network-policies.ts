import { readNumber, readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { defineSelectorLookup } from '../lookups.ts';
import { selectObjects } from '../selectors.ts';
import { listContainers } from '../summaries/workloads.ts';
import { type Inventory, readNamespace } from './inventory.ts';

/** https://kubernetes.io/docs/concepts/services-networking/network-policies/ */

export interface Connection {
  /** Both are Pods. */
  readonly from: JsonObject;
  readonly to: JsonObject;
  /** Only the namespace of `to` is known. */
  readonly isTargetUnknown?: boolean;
  /** A number or a name. */
  readonly port: unknown;
  readonly protocol: string;
}

const NAME_LABEL = 'kubernetes.io/metadata.name';

const lookUpPolicies = defineSelectorLookup((policy: JsonObject) => readObject(policy, 'spec.podSelector.matchLabels'));

/** Returns the policies that apply to an end of a connection, if none of them allows it. What is unknown is allowed. */
export function findBlocking(connection: Connection, inventory: Inventory): JsonObject[] {
  const { from, to, isTargetUnknown } = connection;
  if ([from, to].some((pod) => readText(pod, 'spec.hostNetwork') === 'true')) return [];
  const findAt = (type: 'Ingress' | 'Egress', own: JsonObject, other: JsonObject) => {
    const [rules, side] = type === 'Ingress' ? ['spec.ingress', 'from'] : ['spec.egress', 'to'];
    const applying = listApplying(own, inventory).filter((policy) =>
      readTexts(policy, 'spec.policyTypes').includes(type),
    );
    const allows = (rule: JsonObject) =>
      isAnyOrSome(readObjects(rule, 'ports'), (port) => allowsPort(port, connection)) &&
      isAnyOrSome(readObjects(rule, side), (peer) =>
        allowsPeer(peer, readNamespace(own), other, isTargetUnknown === true, inventory),
      );
    const isKnown = inventory.isComplete('networkpolicies', readNamespace(own));
    return isKnown && !applying.some((policy) => readObjects(policy, rules).some(allows)) ? applying : [];
  };
  const egress = findAt('Egress', from, to);
  return egress.length > 0 || isTargetUnknown ? egress : findAt('Ingress', to, from);
}

/** @param pod or a template with its namespace */
export function listApplying(pod: JsonObject, inventory: Inventory, namespace = readNamespace(pod)): JsonObject[] {
  return lookUpPolicies(inventory.list('networkpolicies', namespace), pod).filter((policy) =>
    selects(readObject(policy, 'spec.podSelector'), pod),
  );
}

/** An empty list allows everything. */
function isAnyOrSome(items: readonly JsonObject[], allows: (item: JsonObject) => boolean): boolean {
  return items.length === 0 || items.some(allows);
}

function selects(selector: JsonObject, object: JsonObject): boolean {
  return selectObjects([object], selector).length > 0;
}

function allowsPort(rule: JsonObject, { to, port, protocol, isTargetUnknown }: Connection): boolean {
  if ((readText(rule, 'protocol') || 'TCP') !== protocol) return false;
  if (rule.port === undefined || (isTargetUnknown && typeof rule.port === 'string')) return true;
  const declared = listContainers(to).flatMap((container) => readObjects(container, 'ports'));
  const toNumber = (each: unknown) => Number(declared.find(({ name }) => name === each)?.containerPort ?? each);
  const [first, used] = [toNumber(rule.port), toNumber(port)];
  return Number.isNaN(used) || (used >= first && used <= (readNumber(rule, 'endPort') || first));
}

function allowsPeer(peer: JsonObject, own: string, pod: JsonObject, isUnknown: boolean, inventory: Inventory): boolean {
  // Network plugins differ in whether a range of addresses covers Pods.
  if (peer.ipBlock !== undefined) return true;
  if (!isUnknown && !selects(readObject(peer, 'podSelector'), pod)) return false;
  const name = readNamespace(pod);
  if (peer.namespaceSelector === undefined) return name === own;
  const selector = readObject(peer, 'namespaceSelector');
  const keys = [
    ...Object.keys(readObject(selector, 'matchLabels')),
    ...readObjects(selector, 'matchExpressions').map(({ key }) => key),
  ];
  const namespace = inventory.find('namespaces', '', name);
  if (namespace === undefined && keys.some((key) => key !== NAME_LABEL)) return true;
  return selects(selector, namespace ?? { metadata: { labels: { [NAME_LABEL]: name } } });
}
