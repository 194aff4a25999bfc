import type { JsonObject } from '#lib/json.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { COMMON_KINDS } from '#roles/ports/node-tools.ts';
import { readObject, readObjects } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { formatAddress } from '../addresses.ts';
import { renderInline } from '../render.ts';
import { readName } from '../summaries/summary.ts';
import { createValuePolicy, withholdValues } from '../withhold.ts';
import { type Draft, toSubject } from './draft.ts';
import { type Fault, listOwners } from './health.ts';
import { type Examined, listCallers, listErrors, mentions, type Scene } from './scene.ts';

const RECENT_ROLLOUT_MS = 3 * HOUR_MS;
const MAX_ROLLOUT_LINES = 8;
const MAX_NODES = 4;

/** Returns at most one lead for each workload, with all its evidence. */
export function checkWorkloads(scene: Scene): Draft[] {
  return scene.workloads.flatMap((workload) => {
    const finding = judge(workload, scene);
    if (finding === undefined) return [];
    const affects = workload.isDown ? workload.services.flatMap((service) => listCallers(service, scene)) : [];
    const evidence = listEvidence(workload, scene);
    return { ...finding, subject: workload, evidence, affects, command: chooseCommand(workload) };
  });
}

function judge(workload: Examined, { inventory }: Scene): Pick<Draft, 'isStrong' | 'layer' | 'state'> | undefined {
  const { state, fault, isNamed, rollout, job } = workload;
  const errors = listErrors(workload);
  const wrong = workload.addresses.filter(({ problem }) => problem !== undefined);
  const confirmed = wrong.find(({ host, port, service }) => mentions(errors, service ? String(port) : host));
  if (confirmed) return { isStrong: true, layer: 'routing', state: `${state}: ${formatAddress(confirmed, errors)}` };
  if (fault) {
    const layer = job ? 'job' : fault.stage === 'run' ? 'program' : 'pod';
    return { isStrong: !fault.isMild || isNamed, layer, state: joinParts([state, fault.text], ': ') };
  }
  if (errors.length > 0) return { isStrong: false, layer: 'program', state: `${state}, but logs errors` };
  if (rollout && rollout.revisions > 1 && inventory.now - Date.parse(rollout.created) < RECENT_ROLLOUT_MS)
    return { isStrong: false, layer: 'change', state: `${state}, and was rolled out at ${rollout.created}` };
  if (isNamed) return { isStrong: false, layer: 'change', state };
  if (wrong.length > 0) return { isStrong: false, layer: 'unused', state: 'has an address that leads nowhere' };
  return undefined;
}

function listEvidence(workload: Examined, scene: Scene): Draft['evidence'] {
  const { inventory } = scene;
  const { fault, log, rollout, addresses } = workload;
  const [pod] = workload.failing;
  const subjects = [...(pod ? [toSubject('Pod', pod)] : []), ...listOwners(workload)];
  const shownLines = log && (log.hasErrors || fault) ? log.lines : [];
  const changes = rollout && (rollout.revisions > 1 || rollout.latest.length > 1) ? rollout.latest : [];
  return [
    ...shownLines.toReversed().map((line) => `log of ${log?.container}: ${line}`),
    ...(fault ? inventory.formatWarnings(subjects).map((line) => `event ${line}`) : []),
    ...addresses.filter(({ problem }) => problem).map((address) => formatAddress(address, listErrors(workload))),
    ...changes.slice(0, MAX_ROLLOUT_LINES).map((line, at) => (at === 0 ? `last rollout: ${line}` : line)),
    changes.length > MAX_ROLLOUT_LINES && `${changes.length - MAX_ROLLOUT_LINES} more lines are in kube_rollouts`,
    ...(fault ? describeSpec(workload, fault, scene) : []),
    pod && `Pod ${readName(pod)} ${inventory.summarize('pods', pod).text}`,
  ];
}

/** Shows the part of the specification that decides the stage in which a Pod fails. */
function describeSpec({ failing, template, namespace, log }: Examined, { stage }: Fault, scene: Scene): string[] {
  const { inventory } = scene;
  const policy = createValuePolicy([], COMMON_KINDS.pods, namespace);
  const spec = withholdValues(readObject(failing[0] ?? template, 'spec'), policy);
  const containers = [...readObjects(spec, 'containers'), ...readObjects(spec, 'initContainers')];
  const formatContainers = (selected: readonly JsonObject[], ...fields: string[]) =>
    selected.flatMap((container) => formatPicked(`container ${container.name}`, container, fields));
  if (stage === 'start') return formatContainers(containers.slice(0, 2), 'image');
  if (stage === 'run' || stage === 'memory') {
    const failed = containers.find(({ name }) => name === log?.container) ?? containers[0] ?? {};
    const fields = stage === 'run' ? ['ports', 'startupProbe', 'livenessProbe', 'readinessProbe'] : [];
    return [
      ...formatContainers([failed], ...fields),
      ...formatContainers([failed], 'resources'),
      ...formatPicked('Pod', spec, ['serviceAccountName', 'dnsConfig']),
    ];
  }
  const quotas = inventory.list('resourcequotas', namespace);
  const demands = [
    ...formatContainers(containers.slice(0, 2), 'resources'),
    ...quotas.map((quota) => `ResourceQuota ${readName(quota)} ${inventory.summarize('resourcequotas', quota).text}`),
  ];
  if (stage === 'create') return demands;
  // Kubernetes adds the tolerations of its own taints to every Pod.
  const tolerations = readObjects(spec, 'tolerations').filter((each) => each.tolerationSeconds !== 300);
  const rules = ['nodeSelector', 'affinity', 'topologySpreadConstraints', 'tolerations'];
  const placement = formatPicked('it asks for', { ...spec, tolerations }, rules);
  const nodes = inventory.list('nodes');
  const offers = nodes.slice(0, MAX_NODES).map((node) => {
    const labels = Object.entries(readObject(node, 'metadata.labels')).filter(([key]) => mentions(placement, key));
    const parts = [inventory.summarize('nodes', node).text, ...labels.map(([key, value]) => `label ${key}=${value}`)];
    return `Node ${readName(node)} ${joinParts(parts)}`;
  });
  return [...placement, ...demands, ...offers];
}

function formatPicked(title: string, object: JsonObject, fields: readonly string[]): string[] {
  const texts = fields.map((field) => [field, renderInline(object[field]).replace(/^\{\}$/, '')]);
  const text = joinParts(texts.map(([field, value]) => value && `${field} ${value}`));
  return text === '' ? [] : [`${title}: ${text}`];
}

function chooseCommand({ failing, pods, log, fault }: Examined): readonly string[] | undefined {
  const pod = failing[0] ?? pods[0];
  if (pod && log?.hasErrors)
    return ['logs', readName(pod), '-c', log.container, ...(log.previous ? ['--previous'] : [])];
  return fault && failing[0] && fault.stage !== 'create' ? ['describe', 'pod', readName(failing[0])] : undefined;
}
