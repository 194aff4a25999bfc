import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { formatAddress } from '../../addresses.ts';
import { readTime } from '../../events.ts';
import { formatSome } from '../../render.ts';
import { listUnjudged, readName } from '../../summaries/summary.ts';
import { isPodReady } from '../../summaries/workloads.ts';
import { listNearLimits } from '../../usage.ts';
import { mentions } from '../calls.ts';
import { isRefusedByApi } from '../causes.ts';
import { type Draft, toSubject } from '../draft.ts';
import { formatAge } from '../format-age.ts';
import { listApplying } from '../network-policies.ts';
import { findCondition } from '../pod-faults.ts';
import { listReferences } from '../references.ts';
import { listOwners } from '../refusals.ts';
import type { Examined, Scene } from '../scene.ts';
import { findMainError, formatError } from '../trouble.ts';
import { describeSpec } from './spec.ts';

const RECENT_ROLLOUT_MS = 3 * HOUR_MS;
const RECENT_WARNING_MS = 5 * MINUTE_MS;
const [MAX_LOG_LINES, MAX_ROLLOUT_LINES, MAX_RELATED] = [3, 8, 2];
const REJECTED_LOGIN =
  /authenticat|unauthori[sz]ed|\b40[13]\b|password|credential|token|certificate|signature|api.?key/i;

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

function judge(workload: Examined, { inventory }: Scene): Finding | undefined {
  const { fault, isNamed, job, pods, errors, trouble, calls } = workload;
  const rollout = describeRecentRollout(workload, inventory.now);
  const state = joinParts([workload.state, rollout], ' ');
  const wrong = workload.addresses.filter(({ problem }) => problem !== undefined);
  // A log has the IP address of a Service that exists, and otherwise the name that was not found.
  const confirmed = wrong.find(({ host, service }) =>
    service ? calls.some((call) => call.service === service && call.error) : mentions(errors, host),
  );
  if (confirmed && (fault === undefined || fault.isSymptom))
    return { isStrong: true, layer: 'routing', state: `${state}: ${formatAddress(confirmed, errors)}` };
  const main = findMainError(workload.log, inventory.now);
  const error = main && `logs: ${formatError(main, inventory.now)}`;
  if (fault) {
    const layer = job ? 'job' : fault.stage === 'run' ? 'program' : 'pod';
    const text = joinParts([fault.text, fault.isSymptom && error && `it ${error}`], '; ');
    // An alert confirms that a Pod which looks new or finished is in trouble, but not one that has recovered.
    const isConfirmed = isNamed && !fault.isPatient && !workload.failing.some(isPodReady);
    return { isStrong: !fault.isMild || isConfirmed, layer, state: joinParts([state, text], ': ') };
  }
  const [use] = pods.flatMap((pod) => listNearLimits(pod, inventory.podUsage));
  const [warning] = listLastingWarnings(workload, inventory);
  const worst = trouble?.isSerious ? error : (use ?? (warning && `a Pod has the warning: ${warning.message}`));
  if (worst) return { isStrong: false, layer: 'program', state: `${state}, but ${worst}` };
  const isOver = main?.count === 1 && inventory.now - main.last > RECENT_WARNING_MS && !isNamed;
  if (error && !isOver)
    return { isStrong: false, layer: rollout ? 'recent' : 'noise', state: `${state}, but ${error}` };
  if (rollout || isNamed) return { isStrong: false, layer: 'recent', state };
  if (wrong.length > 0 && pods.length > 0 && !job)
    return { isStrong: false, layer: 'unused', state: 'has an address that matches no Service' };
  return undefined;
}

/** A probe that fails now and then, or a volume that no longer updates, leaves its Pod ready. */
function listLastingWarnings({ pods }: Examined, inventory: Scene['inventory']): JsonObject[] {
  return pods.flatMap((pod) => {
    const ready = Date.parse(readText(findCondition(pod, 'Ready', 'True'), 'lastTransitionTime')) || 0;
    const isLasting = (event: JsonObject) =>
      Date.parse(readTime(event)) > Math.max(ready, inventory.now - RECENT_WARNING_MS) && Number(event.count) > 2;
    return isPodReady(pod) ? inventory.listWarnings([toSubject('Pod', pod)]).filter(isLasting) : [];
  });
}

function describeRecentRollout({ rollout }: Examined, now: number): string | undefined {
  const age = now - Date.parse(rollout?.created ?? '');
  const isRecent = rollout !== undefined && rollout.revisions > 1 && age < RECENT_ROLLOUT_MS;
  return isRecent ? `(rolled out ${formatAge(age)} ago)` : undefined;
}

function listEvidence(workload: Examined, { layer, state }: Finding, scene: Scene): Draft['evidence'] {
  const { inventory } = scene;
  const { fault, log, rollout, addresses, isNamed, errors } = workload;
  const [pod] = workload.failing;
  const subjects = [...(pod ? [toSubject('Pod', pod)] : []), ...listOwners(workload)];
  const lines = errors.map((text) => {
    const error = log?.errors.find((each) => each.text === text);
    return error ? formatError(error, inventory.now) : text;
  });
  const isWanted = rollout && (rollout.revisions > 1 || (rollout.latest.length > 1 && (fault || isNamed)));
  const changes = isWanted ? rollout.latest : [];
  const wrong = errors.length > 0 || layer === 'unused' ? addresses.filter(({ problem }) => problem) : [];
  const node = inventory.find('nodes', '', readText(pod, 'spec.nodeName'));
  const conditions = node ? listUnjudged(node).filter((text) => text.includes('=True')) : [];
  return [
    ...lines.slice(0, MAX_LOG_LINES).map((line) => `log of ${log?.container}: ${line}`),
    ...(fault ? inventory.formatWarnings(subjects) : []),
    ...changes.slice(0, MAX_ROLLOUT_LINES).map((line, at) => (at === 0 ? `last rollout: ${line}` : line)),
    changes.length > MAX_ROLLOUT_LINES && ` and ${changes.length - MAX_ROLLOUT_LINES} more lines`,
    ...(fault ? describeSpec(workload, fault, scene) : []),
    ...wrong.map((address) => formatAddress(address, errors)).filter((line) => !state.includes(line)),
    ...(errors.length > 0 && !fault?.isPatient ? describeSurroundings(workload, scene) : []),
    ...(pod ? listNearLimits(pod, inventory.podUsage) : []),
    pod && joinParts([`Pod ${readName(pod)}`, readText(pod, 'spec.nodeName')], ' on '),
    conditions.length > 0 && `its node also reports ${formatSome(conditions, 3)}`,
  ];
}

/** Shows the objects that the errors point to. */
function describeSurroundings(workload: Examined, { inventory }: Scene): Draft['evidence'] {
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
  const secrets = errors.some((line) => REJECTED_LOGIN.test(line)) ? listSecrets(template) : [];
  return [
    ...describe('Service', 'services', failed),
    ...describe('NetworkPolicy', 'networkpolicies', listApplying(template, inventory, namespace)),
    ...describe('RoleBinding', 'rolebindings', bindings),
    ...describe('Role', 'roles', roles),
    secrets.length > 0 && `it uses the Secret ${formatSome(secrets, 3)}, whose values and changes are never read`,
  ];
}

function listSecrets(template: JsonObject): string[] {
  const references = listReferences(template.spec).filter(({ kind }) => kind === 'Secret');
  return [...new Set(references.map(({ name }) => name))];
}

function chooseCommand({ failing, log, fault }: Examined): readonly string[] | undefined {
  if (log && log.errors.length > 0)
    return ['logs', log.pod, '-c', log.container, ...(log.previous ? ['--previous'] : [])];
  return fault && failing[0] && fault.stage !== 'create' ? ['describe', 'pod', readName(failing[0])] : undefined;
}
