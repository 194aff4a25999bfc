import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { formatSome } from '../../render.ts';
import { readName } from '../../summaries/summary.ts';
import type { Call } from '../calls.ts';
import { DNS_NAMESPACE, needsDns } from '../causes.ts';
import { type Draft, formatSubject, toSubject } from '../draft.ts';
import { type Connection, findBlocking } from '../network-policies.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { quoteLine } from '../trouble.ts';
import { formatLabels } from '../workloads.ts';
import { quoteCall } from './services.ts';

const DNS_PORT = { port: 53, protocol: 'UDP' } as const;

/** A blocked connection leaves no trace in Kubernetes, so the policies are applied to each call. */
export function checkPolicies(scene: Scene): Draft[] {
  if (scene.inventory.list('networkpolicies').length === 0) return [];
  return scene.workloads.flatMap((caller) => {
    const [from] = caller.pods;
    return from
      ? [...checkLookups(caller, from, scene), ...caller.calls.flatMap((call) => checkCall(caller, from, call, scene))]
      : [];
  });
}

function checkCall(caller: ExaminedWorkload, from: JsonObject, call: Call, scene: Scene): Draft[] {
  const { service, error } = call;
  const targets = scene.listBehind(service).flatMap(({ pods }) => pods.slice(0, 1));
  const ports = readObjects(service, 'spec.ports');
  const used = ports.filter(({ port }) => port === call.port);
  // The call is blocked only if no Pod can be reached on any port that it may use.
  const attempts = targets.flatMap((to) =>
    (used.length > 0 ? used : ports).map(
      (port): Connection => ({
        from,
        to,
        port: port.targetPort ?? port.port,
        protocol: readText(port, 'protocol') || 'TCP',
      }),
    ),
  );
  const blocking = attempts.map((each) => findBlocking(each, scene.inventory));
  const [[policies = []], [attempt]] = [blocking, attempts];
  if (attempt === undefined || blocking.some(({ length }) => length === 0)) return [];
  // A word in an error may equal the name of a Service by chance.
  if (error === undefined && !caller.addresses.some((address) => address.service === service)) return [];
  const what = `the calls of ${formatSubject(caller)} to the Service ${readName(service)} (target port ${attempt.port})`;
  const labels = [from, attempt.to].map((pod) => `Pod ${readName(pod)} has the labels ${formatLabels(pod)}`);
  const isStrong = error !== undefined && caller.trouble !== undefined;
  return toDrafts(
    policies,
    what,
    { isStrong, evidence: [quoteCall(caller, service, scene.inventory.now), ...labels], affects: [caller] },
    scene,
  );
}

/** Where the Pods of the cluster's DNS run differs, so only a policy that allows its port nowhere is a proof. */
function checkLookups(caller: ExaminedWorkload, from: JsonObject, scene: Scene): Draft[] {
  const isTimeout = caller.errors.some((line) => /time[d -]*out|abort/i.test(line));
  if (!needsDns(caller) && !isTimeout) return [];
  const to = { metadata: { namespace: DNS_NAMESPACE } };
  const policies = findBlocking({ from, to, isTargetUnknown: true, ...DNS_PORT }, scene.inventory);
  const what = `the lookups of ${formatSubject(caller)} in the cluster's DNS (port 53/UDP)`;
  return toDrafts(
    policies,
    what,
    {
      isStrong: true,
      evidence: [quoteLine(caller.name, caller.log, caller.errors[0] ?? '', scene.inventory.now)],
      affects: [caller],
    },
    scene,
  );
}

/** Policies add up, so the most specific one stands for all: it is the one that was meant to allow the call. */
function toDrafts(
  policies: readonly JsonObject[],
  what: string,
  { isStrong, evidence, affects }: Pick<Draft, 'isStrong' | 'evidence' | 'affects'>,
  { inventory }: Scene,
): Draft[] {
  const countRules = (policy: JsonObject) =>
    readObjects(policy, 'spec.ingress').length + readObjects(policy, 'spec.egress').length;
  const sorted = policies.toSorted((a, b) => Math.sign(countRules(b)) - Math.sign(countRules(a)));
  const summaries = sorted.map(
    (each) => `NetworkPolicy ${readName(each)} ${inventory.summarize('networkpolicies', each).text}`,
  );
  const others = sorted.length > 1 ? `, and neither does ${formatSome(sorted.slice(1).map(readName), 3)}` : '';
  return sorted.slice(0, 1).map((policy) => ({
    subject: toSubject('NetworkPolicy', policy),
    isStrong,
    layer: isStrong ? 'routing' : 'recent',
    state: `does not allow ${what}${others}`,
    evidence: [...summaries.slice(0, 3), ...evidence],
    affects,
  }));
}
