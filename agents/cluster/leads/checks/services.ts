import { readNumber, readObject, readObjects, readPairs, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { formatSome } from '../../render.ts';
import { listPortProblems } from '../../summaries/network.ts';
import { readName } from '../../summaries/summary.ts';
import type { Routine } from '../draft.ts';
import { type Draft, formatSubject, formatWorkloads, type Subject, toSubject } from '../draft.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { findMainError, quoteLine } from '../trouble.ts';
import { formatLabels, isManual, listEndpoints, selectByHand, selectByService } from '../workloads.ts';
import { listRoutes, lookUpRoutes } from './routes.ts';

/** Finds Services that cannot reach a Pod. Most namespaces have an unused one, so a lead needs confirmation. */
export function checkServices(scene: Scene): Draft[] {
  const { inventory } = scene;
  const routes = listRoutes(scene);
  return inventory.list('services').flatMap((service): Draft | [] => {
    const subject = toSubject('Service', service);
    if (isManual(service)) return checkEndpoints(service, scene) ?? [];
    const isSelecting = readText(service, 'spec.type') !== 'ExternalName';
    if (!isSelecting || !inventory.isComplete('pods', subject.namespace)) return [];
    const [callers, behind] = [scene.listCallers(service), scene.listBehind(service)];
    const suffering = callers.filter(
      (each) => findCallError(each, service) || (each.fault?.isSymptom && !each.fault.isPatient),
    );
    const routed = lookUpRoutes(routes, [service]).map((route) => route.subject);
    const isAsked = scene.isNamed(subject) || behind.some(({ isNamed }) => isNamed);
    const finding = judge(service, { isConfirmed: suffering.length > 0 || isAsked, routed }, scene);
    if (finding === undefined) return [];
    const users = [...callers, ...routed];
    const evidence = [
      `Service ${subject.name} ${inventory.summarize('services', service).text}`,
      users.length > 0 && `it is used by ${formatSome(users.map(formatSubject), 3)}`,
      ...suffering.slice(0, 1).map((each) => quoteCall(each, service, inventory.now)),
    ];
    return {
      subject,
      layer: 'routing',
      ...finding,
      evidence,
      affects: [...users, ...behind, ...(finding.affects ?? [])],
    };
  });
}

/** Nothing keeps the addresses of a Service without a selector up to date when Pods are replaced or change roles. */
function checkEndpoints(service: JsonObject, scene: Scene): Draft | undefined {
  const { inventory } = scene;
  const subject = toSubject('Service', service);
  const callers = scene.listCallers(service).filter(({ trouble }) => trouble?.isSerious);
  const [caller] = callers;
  if (caller === undefined || !inventory.isComplete('endpointslices', subject.namespace)) return undefined;
  const endpoints = listEndpoints(service, inventory);
  const addresses = endpoints.flatMap((each) => each.addresses);
  const [reached, peers] = [
    selectByHand(service, inventory.list('pods', subject.namespace), inventory),
    scene.listBehind(service),
  ];
  const hasFailed = callers.some((each) => findCallError(each, service));
  if (reached.length === 0 && !hasFailed) return undefined;
  const describe = (pods: readonly JsonObject[]) =>
    formatSome(
      pods.map((pod) => `${readName(pod)} (${formatLabels(pod)})`),
      2,
    );
  const others = peers.flatMap(({ pods }) => pods).filter((pod) => !reached.includes(pod));
  const target =
    reached.length > 0 ? `the Pod ${describe(reached)}` : `${formatSome(addresses, 3)}, which no Pod here has`;
  const slices = formatSome(
    endpoints.map(({ slice }) => readName(slice)),
    2,
  );
  return {
    subject,
    isStrong: addresses.length === 0,
    layer: 'routing',
    state: `has no selector, and ${addresses.length === 0 ? 'no endpoints' : `its EndpointSlice ${slices} leads to ${target}`}`,
    evidence: [
      others.length > 0 && `it does not lead to the Pod ${describe(others)}`,
      quoteCall(caller, service, inventory.now),
    ],
    affects: callers,
    command: ['get', 'endpointslices', '-l', `kubernetes.io/service-name=${subject.name}`],
  };
}

interface Use {
  /** A caller fails, or somebody asks about it. */
  readonly isConfirmed: boolean;
  /** What sends requests from outside to it. */
  readonly routed: readonly Subject[];
}

type Finding = Pick<Draft, 'isStrong' | 'state'> & Partial<Draft>;

function judge(service: JsonObject, use: Use, scene: Scene): Finding | undefined {
  const { name, namespace } = toSubject('Service', service);
  const behind = scene.listBehind(service);
  const pods = selectByService(service, scene.inventory.list('pods', namespace));
  if (pods.length > 0) return judgePorts(service, pods, use, scene);
  // A workload that cannot create its Pods has a lead of its own.
  if (behind.some(({ fault }) => fault !== undefined)) return undefined;
  const idle = behind.find(({ object, job }) => object && !job && readNumber(object, 'spec.replicas') === 0);
  if (idle) {
    const isMissed =
      use.isConfirmed || use.routed.length > 0 || scene.listCallers(service).some(({ trouble }) => trouble?.isSerious);
    const state = `is scaled to 0, so the Service ${name} has no Pod`;
    return { subject: idle, isStrong: use.isConfirmed, layer: isMissed ? 'routing' : 'unused', state };
  }
  const isStrong = use.isConfirmed || use.routed.length > 0;
  const state = `selects no Pod with ${readPairs(service, 'spec.selector')}`;
  const likely = findUnserved(
    service,
    scene.workloads.filter((each) => each.namespace === namespace),
  );
  if (likely === undefined) return { isStrong: use.isConfirmed, layer: isStrong ? 'routing' : 'unused', state };
  return {
    isStrong: isStrong || likely.name === name,
    affects: [likely],
    state: `${state}, and no Service selects ${formatSubject(likely)}, which has ${readPairs(likely.template, 'metadata.labels')}`,
  };
}

function judgePorts(service: JsonObject, pods: readonly JsonObject[], use: Use, scene: Scene): Finding | undefined {
  const spec = readObject(service, 'spec');
  const problems = listPortProblems(spec, pods);
  if (problems.length > 0) {
    const state = `does not reach its Pods: ${problems.join(', ')}`;
    // Charts often add a port, such as that for metrics, to a Service whose Pods do not declare it.
    const isUsed = (port: JsonObject) =>
      scene
        .listCallers(service)
        .some(({ calls }) => calls.some((call) => call.service === service && call.error && call.port === port.port));
    const broken = readObjects(spec, 'ports').filter((port) => listPortProblems({ ports: [port] }, pods).length > 0);
    const matters = broken.length === readObjects(spec, 'ports').length || broken.some(isUsed);
    return matters ? { isStrong: use.isConfirmed, state } : { isStrong: false, layer: 'unused', state };
  }
  const behind = scene.listBehind(service).filter(({ pods }) => pods.length > 0);
  if (behind.length < 2) return undefined;
  const failed = scene.listCallers(service).some((each) => findCallError(each, service));
  const isFitting = (each: ExaminedWorkload) =>
    listPortProblems(spec, each.pods).length < readObjects(spec, 'ports').length;
  const stray = behind.find((each) => !isFitting(each));
  // A canary shares its Service on purpose.
  if (stray === undefined)
    return failed ? { isStrong: false, state: `selects the Pods of ${formatWorkloads(behind)}` } : undefined;
  const state = `also selects the Pods of ${formatSubject(stray)}, where ${listPortProblems(spec, stray.pods).join(', ')}`;
  return { isStrong: failed, state };
}

function findCallError({ calls }: ExaminedWorkload, service: JsonObject): string | undefined {
  return calls.find((call) => call.service === service)?.error;
}

/** Quotes the error of a caller that a failure of this Service explains, or else its main one. */
export function quoteCall(caller: ExaminedWorkload, service: JsonObject, now: number): string | Routine | undefined {
  const text = findCallError(caller, service) ?? findMainError(caller.log, now)?.text;
  return text && quoteLine(caller.name, caller.log, text, now);
}

/** Returns the running workload that a Service was probably meant for: one with its name, or a value of its selector. */
function findUnserved(service: JsonObject, workloads: readonly ExaminedWorkload[]): ExaminedWorkload | undefined {
  const unserved = workloads.filter(({ services, pods, job }) => services.length === 0 && pods.length > 0 && !job);
  const wanted = Object.values(readObject(service, 'spec.selector'));
  const sharesValue = ({ template }: ExaminedWorkload) =>
    Object.values(readObject(template, 'metadata.labels')).some((value) => wanted.includes(value));
  return unserved.find(({ name }) => name === readName(service)) ?? unserved.find(sharesValue);
}
