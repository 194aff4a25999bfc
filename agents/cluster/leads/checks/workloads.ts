import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { type Address, acceptsPort, formatAddress } from '../../addresses.ts';
import { readTime } from '../../events.ts';
import { formatSome } from '../../render.ts';
import { listUnjudged, readName } from '../../summaries/summary.ts';
import { isPodReady } from '../../summaries/workloads.ts';
import { listNearLimits } from '../../usage.ts';
import { mentions } from '../calls.ts';
import { isRefusedByApi } from '../causes.ts';
import { type Draft, toSubject } from '../draft.ts';
import { listApplying } from '../network-policies.ts';
import { findCondition } from '../pod-faults.ts';
import { quote } from '../quote.ts';
import { listOwners } from '../refusals.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { findMainError, formatError, quoteLine } from '../trouble.ts';
import { describeDrift, describeRecentRollout } from './revisions.ts';
import { listSecrets, REJECTED_LOGIN } from './secrets.ts';
import { describeSpec } from './spec.ts';

const RECENT_WARNING_MS = 5 * MINUTE_MS;
const [MAX_LOG_LINES, MAX_ROLLOUT_LINES, MAX_RELATED] = [3, 8, 2];

/** Returns at most one lead for each workload, with all its evidence. */
export function checkWorkloads(scene: Scene): Draft[] {
  return scene.workloads.flatMap((workload) => {
    const finding = judge(workload, scene);
    if (finding === undefined) return [];
    const isFailing = workload.isDown || workload.trouble?.isSerious === true;
    return {
      ...finding,
      subject: workload,
      evidence: listEvidence(workload, finding, scene),
      affects: isFailing ? workload.services.flatMap((service) => scene.listCallers(service)) : [],
      needs: workload.fault?.stage === 'schedule' ? ['nodes'] : [],
      command: chooseCommand(workload),
    };
  });
}

type Finding = Pick<Draft, 'isStrong' | 'layer' | 'state'>;

function judge(workload: ExaminedWorkload, scene: Scene): Finding | undefined {
  const { inventory } = scene;
  const { fault, isNamed, job, pods, trouble } = workload;
  const rollout = describeRecentRollout(workload, inventory.now);
  const state = joinParts([workload.state, rollout && `(${rollout})`], ' ');
  const wrong = workload.addresses.filter(({ problem }) => problem !== undefined);
  const confirmed = wrong.find((address) => isConfirmed(address, workload));
  if (confirmed && (fault === undefined || fault.isSymptom)) {
    const text = joinParts([fault?.isPatient && fault.text, describeAddress(confirmed, workload, scene)], '; ');
    return { isStrong: true, layer: 'routing', state: `${state}: ${text}` };
  }
  // The host and the port may be two settings, which only the error puts together.
  const missed = workload.calls.find(({ service, port, error }) => error && !acceptsPort(service, port));
  if (missed && trouble?.isSerious && (fault === undefined || fault.isSymptom)) {
    const text = `it calls the Service ${readName(missed.service)} on a port that this does not have; ${trouble.text}`;
    return { isStrong: true, layer: 'routing', state: `${state}: ${text}` };
  }
  const main = findMainError(workload.log, inventory.now);
  const error = main && `logs: ${formatError(main, inventory.now)}`;
  if (fault) {
    const layer = job ? 'job' : fault.stage === 'run' ? 'program' : 'pod';
    const text = joinParts(
      [
        fault.text,
        (fault.isSymptom || (fault.isMild && trouble?.isSerious)) && error && `it ${error}`,
        describeDrift(workload, scene),
      ],
      '; ',
    );
    // An alert confirms that a Pod which looks new or finished is in trouble, but not one that has recovered.
    const isAlerted = isNamed && !fault.isPatient && !workload.failing.some(isPodReady);
    return { isStrong: !fault.isMild || isAlerted, layer, state: joinParts([state, text], ': ') };
  }
  const [use] = pods.flatMap((pod) => listNearLimits(pod, inventory.podUsage));
  const [warning] = listLastingWarnings(workload, inventory);
  const worst = trouble?.isSerious
    ? error
    : (use ?? (warning && `a Pod has the warning: ${quote(readText(warning, 'message'))}`));
  if (worst) return { isStrong: false, layer: 'program', state: `${state}, but ${worst}` };
  const isOver = main?.count === 1 && inventory.now - main.last > RECENT_WARNING_MS && !isNamed;
  if (error && !isOver)
    return { isStrong: false, layer: rollout ? 'recent' : 'noise', state: `${state}, but ${error}` };
  const hasWrong = wrong.length > 0 && pods.length > 0 && !job;
  const text = hasWrong ? `${state}, but has an address that matches no Service` : state;
  if (rollout || isNamed) return { isStrong: false, layer: 'recent', state: text };
  return hasWrong ? { isStrong: false, layer: 'unused', state: text } : undefined;
}

/** A log has the IP address of a Service that exists, and otherwise the name that was not found. */
function isConfirmed(
  { host, service, container }: Address,
  { calls, errors, fault, failing, log }: ExaminedWorkload,
): boolean {
  // An init container that waits for an address often does not say for which.
  const isPreparing =
    fault?.isSymptom && readText(failing[0], 'status.phase') === 'Pending' && container === log?.container;
  if (isPreparing && errors.some((line) => /wait/i.test(line))) return true;
  return service ? calls.some((call) => call.service === service && call.error) : mentions(errors, host);
}

function describeAddress(address: Address, { namespace, errors }: ExaminedWorkload, scene: Scene): string {
  const policy = scene.createValuePolicy(address.configMap ? 'configmaps' : 'pods', namespace);
  return formatAddress(address, errors, policy(address.variable || 'args'));
}

/** A probe that fails now and then, or a volume that no longer updates, leaves its Pod ready. */
function listLastingWarnings({ pods }: ExaminedWorkload, inventory: Scene['inventory']): JsonObject[] {
  return pods.flatMap((pod) => {
    const ready = Date.parse(readText(findCondition(pod, 'Ready', 'True'), 'lastTransitionTime')) || 0;
    const isLasting = (event: JsonObject) =>
      Date.parse(readTime(event)) > Math.max(ready, inventory.now - RECENT_WARNING_MS) && Number(event.count) > 2;
    return isPodReady(pod) ? inventory.listWarnings([toSubject('Pod', pod)]).filter(isLasting) : [];
  });
}

function listEvidence(workload: ExaminedWorkload, { state }: Finding, scene: Scene): Draft['evidence'] {
  const { inventory } = scene;
  const { fault, log, rollout, addresses, isNamed, errors } = workload;
  const [pod] = workload.failing;
  const subjects = [...(pod ? [toSubject('Pod', pod)] : []), ...listOwners(workload)];
  const lines = errors.filter((text, at) => at === 0 || !log?.errors.find((each) => each.text === text)?.isResponse);
  // A ConfigMap that has changed gets a lead of its own.
  const latest =
    rollout?.latest.filter((line, at, all) => !/^ConfigMap \S+ \(created/.test(line) || all[at + 1]?.startsWith(' ')) ??
    [];
  const changes = (rollout?.revisions ?? 0) > 1 || (latest.length > 1 && (fault || isNamed)) ? latest : [];
  const wrong = errors.length > 0 || fault === undefined ? addresses.filter(({ problem }) => problem) : [];
  const node = inventory.find('nodes', '', readText(pod, 'spec.nodeName'));
  const conditions = node ? listUnjudged(node).filter((text) => text.includes('=True')) : [];
  return [
    ...lines.slice(0, MAX_LOG_LINES).map((line) => quoteLine(log?.container ?? '', log, line, inventory.now)),
    fault?.lastWords && { routine: `termination message: ${quote(fault.lastWords)}` },
    ...(fault ? inventory.formatWarnings(subjects) : []),
    ...changes.slice(0, MAX_ROLLOUT_LINES).map((line, at) => (at === 0 ? `last rollout: ${line}` : line)),
    changes.length > MAX_ROLLOUT_LINES && ` and ${changes.length - MAX_ROLLOUT_LINES} more lines`,
    ...(fault ? describeSpec(workload, fault, scene) : []),
    ...wrong.map((address) => describeAddress(address, workload, scene)).filter((line) => !state.includes(line)),
    ...(errors.length > 0 && !fault?.isPatient ? describeSurroundings(workload, scene) : []),
    ...(pod ? listNearLimits(pod, inventory.podUsage) : []),
    pod && joinParts([`Pod ${readName(pod)}`, readText(pod, 'spec.nodeName')], ' on '),
    conditions.length > 0 && `its node also reports ${formatSome(conditions, 3)}`,
  ];
}

/** Shows the objects that the errors point to. */
function describeSurroundings(workload: ExaminedWorkload, scene: Scene): Draft['evidence'] {
  const { inventory } = scene;
  const { namespace, template, calls, errors } = workload;
  const failed = calls.filter(({ error }) => error).map(({ service }) => service);
  const bindings = isRefusedByApi(workload) ? inventory.list('rolebindings', namespace) : [];
  const roles = bindings
    .map((each) => inventory.find('roles', namespace, readText(each, 'roleRef.name')))
    .filter((each) => each !== undefined);
  const describe = (
    kind: string,
    resource: 'services' | 'networkpolicies' | 'rolebindings' | 'roles',
    objects: readonly JsonObject[],
  ) =>
    objects
      .slice(0, MAX_RELATED)
      .map((each) => `${kind} ${readName(each)} ${inventory.summarize(resource, each).text}`);
  const parties = errors.some((line) => REJECTED_LOGIN.test(line))
    ? [workload, ...calls.flatMap(({ service }) => scene.listBehind(service))]
    : [];
  const users = Map.groupBy(
    parties.flatMap((each) => listSecrets(each).map((secret) => ({ secret, name: each.name }))),
    ({ secret }) => secret,
  );
  const secrets = [...users].map(
    ([secret, each]) => `${secret} (used by ${formatSome([...new Set(each.map(({ name }) => name))])})`,
  );
  return [
    ...describe('Service', 'services', failed),
    ...describe('NetworkPolicy', 'networkpolicies', listApplying(template, inventory, namespace)),
    ...describe('RoleBinding', 'rolebindings', bindings),
    ...describe('Role', 'roles', roles),
    secrets.length > 0 && `Secrets are never read, so a change of ${formatSome(secrets, 3)} would not show`,
  ];
}

function chooseCommand({ failing, log, fault }: ExaminedWorkload): readonly string[] | undefined {
  if (log && log.errors.length > 0)
    return ['logs', log.pod, '-c', log.container, ...(log.previous ? ['--previous'] : [])];
  return fault && failing[0] && fault.stage !== 'create' ? ['describe', 'pod', readName(failing[0])] : undefined;
}
