import { readObject, readText } from '#lib/fields.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatAddress } from '../addresses.ts';
import { selectObjects } from '../selectors.ts';
import { readName } from '../summaries/summary.ts';
import { isPodReady } from '../summaries/workloads.ts';
import { listNearLimits } from '../usage.ts';
import { type Draft, toSubject } from './draft.ts';
import { listOwners } from './health.ts';
import { type Examined, listCallers, listErrors, mentions, type Scene } from './scene.ts';
import { describeSpec } from './spec.ts';

const RECENT_ROLLOUT_MS = 3 * HOUR_MS;
const [MAX_LOG_LINES, MAX_ROLLOUT_LINES, MAX_POLICIES] = [3, 8, 2];

/** Returns at most one lead for each workload, with all its evidence. */
export function checkWorkloads(scene: Scene): Draft[] {
  return scene.workloads.flatMap((workload) => {
    const finding = judge(workload, scene);
    if (finding === undefined) return [];
    const affects = workload.isDown ? workload.services.flatMap((service) => listCallers(service, scene)) : [];
    const evidence = listEvidence(workload, finding, scene);
    return { ...finding, subject: workload, evidence, affects, command: chooseCommand(workload) };
  });
}

type Finding = Pick<Draft, 'isStrong' | 'layer' | 'state'>;

function judge(workload: Examined, { inventory }: Scene): Finding | undefined {
  const { fault, isNamed, job, pods } = workload;
  const errors = listErrors(workload);
  const rollout = describeRecentRollout(workload, inventory.now);
  const state = joinParts([workload.state, rollout], ' ');
  const wrong = workload.addresses.filter(({ problem }) => problem !== undefined);
  // A log has the IP address of a Service that exists, and otherwise the name that was not found.
  const confirmed = wrong.find(({ host, service }) => (service ? errors.length > 0 : mentions(errors, host)));
  if (confirmed && (fault === undefined || fault.isSymptom))
    return { isStrong: true, layer: 'routing', state: `${state}: ${formatAddress(confirmed, errors)}` };
  const error = errors.length > 0 && `logs: ${errors.at(-1)}`;
  if (fault) {
    const layer = job ? 'job' : fault.stage === 'run' ? 'program' : 'pod';
    const text = joinParts([fault.text, fault.isSymptom && error && `it ${error}`], '; ');
    // An alert confirms that a Pod which looks new or finished is in trouble, but not one that has recovered.
    const isConfirmed = isNamed && !workload.failing.some(isPodReady);
    return { isStrong: !fault.isMild || isConfirmed, layer, state: joinParts([state, text], ': ') };
  }
  const [use] = pods.flatMap((pod) => listNearLimits(pod, inventory.podUsage));
  if (use || error) return { isStrong: false, layer: 'program', state: `${state}, but ${use ?? error}` };
  if (rollout || isNamed) return { isStrong: false, layer: 'change', state };
  if (wrong.length > 0 && pods.length > 0 && !job)
    return { isStrong: false, layer: 'unused', state: 'has an address that matches no Service' };
  return undefined;
}

function describeRecentRollout({ rollout }: Examined, now: number): string | undefined {
  const age = now - Date.parse(rollout?.created ?? '');
  const isRecent = rollout !== undefined && rollout.revisions > 1 && age < RECENT_ROLLOUT_MS;
  return isRecent ? `(rolled out ${Math.max(1, Math.round(age / MINUTE_MS))} min ago)` : undefined;
}

function listEvidence(workload: Examined, { layer, state }: Finding, scene: Scene): Draft['evidence'] {
  const { inventory } = scene;
  const { fault, log, rollout, addresses, isNamed } = workload;
  const [[pod], errors] = [workload.failing, listErrors(workload)];
  const subjects = [...(pod ? [toSubject('Pod', pod)] : []), ...listOwners(workload)];
  const lines = log && (log.hasErrors || fault?.isSymptom) ? log.lines.slice(-MAX_LOG_LINES).reverse() : [];
  const isWanted = rollout && (rollout.revisions > 1 || (rollout.latest.length > 1 && (fault || isNamed)));
  const changes = isWanted ? rollout.latest : [];
  const wrong = errors.length > 0 || layer === 'unused' ? addresses.filter(({ problem }) => problem) : [];
  return [
    ...lines.map((line) => `log of ${log?.container}: ${line}`),
    ...(fault ? inventory.formatWarnings(subjects).map((line) => `event ${line}`) : []),
    ...changes.slice(0, MAX_ROLLOUT_LINES).map((line, at) => (at === 0 ? `last rollout: ${line}` : line)),
    changes.length > MAX_ROLLOUT_LINES && ` and ${changes.length - MAX_ROLLOUT_LINES} more lines`,
    ...(fault ? describeSpec(workload, fault, scene) : []),
    ...wrong.map((address) => formatAddress(address, errors)).filter((line) => !state.includes(line)),
    ...(errors.length > 0 ? describePolicies(workload, scene) : []),
    ...(pod ? listNearLimits(pod, inventory.podUsage) : []),
    pod && joinParts([`Pod ${readName(pod)}`, readText(pod, 'spec.nodeName')], ' on '),
  ];
}

/** A blocked connection leaves no trace but the errors of a program. */
function describePolicies({ namespace, template }: Examined, { inventory }: Scene): string[] {
  return inventory
    .list('networkpolicies', namespace)
    .filter((policy) => selectObjects([template], readObject(policy, 'spec.podSelector')).length > 0)
    .slice(0, MAX_POLICIES)
    .map((policy) => `NetworkPolicy ${readName(policy)} ${inventory.summarize('networkpolicies', policy).text}`);
}

function chooseCommand({ failing, pods, log, fault }: Examined): readonly string[] | undefined {
  const pod = failing[0] ?? pods[0];
  if (pod && log?.hasErrors)
    return ['logs', readName(pod), '-c', log.container, ...(log.previous ? ['--previous'] : [])];
  return fault && failing[0] && fault.stage !== 'create' ? ['describe', 'pod', readName(failing[0])] : undefined;
}
