import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { renderInline } from '../../render.ts';
import { formatPods, readName } from '../../summaries/summary.ts';
import { withholdValues } from '../../withhold.ts';
import { mentions } from '../calls.ts';
import type { Fault } from '../pod-faults.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';

const MAX_NODES = 4;

/** Shows the part of the specification that decides the stage in which a Pod fails. */
export function describeSpec(
  { failing, template, namespace, log }: ExaminedWorkload,
  { stage }: Fault,
  scene: Scene,
): string[] {
  const { inventory } = scene;
  const policy = scene.createValuePolicy('pods', namespace);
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
      ...formatPicked(
        'Pod',
        spec,
        spec.serviceAccountName === 'default' ? ['dnsConfig'] : ['serviceAccountName', 'dnsConfig'],
      ),
    ];
  }
  const quotas = inventory.list('resourcequotas', namespace);
  const demands = [
    ...formatContainers(containers.slice(0, 2), 'resources'),
    ...quotas.map((quota) => `ResourceQuota ${readName(quota)} ${inventory.summarize('resourcequotas', quota).text}`),
  ];
  if (stage === 'create') return demands;
  // Kubernetes adds the tolerations of its own taints to every Pod.
  const tolerations = readObjects(spec, 'tolerations').filter(
    (each) => !readText(each, 'key').startsWith('node.kubernetes.io/') || each.tolerationSeconds === undefined,
  );
  const rules = ['nodeSelector', 'affinity', 'topologySpreadConstraints', 'tolerations'];
  const placement = formatPicked('it asks for', { ...spec, tolerations }, rules);
  const nodes = inventory.list('nodes');
  const offers = nodes.slice(0, MAX_NODES).map((node) => {
    const labels = Object.entries(readObject(node, 'metadata.labels')).filter(([key]) => mentions(placement, key));
    const parts = [inventory.summarize('nodes', node).text, ...labels.map(([key, value]) => `label ${key}=${value}`)];
    return `Node ${readName(node)} ${joinParts(parts)}`;
  });
  const more = nodes.length > MAX_NODES ? [`Only ${MAX_NODES} of ${nodes.length} nodes are shown.`] : [];
  return [...describeHostPorts(failing[0], scene), ...placement, ...demands, ...more, ...offers];
}

function describeHostPorts(pod: JsonObject | undefined, { inventory }: Scene): string[] {
  const listPorts = (each: JsonObject | undefined) =>
    readObjects(each, 'spec.containers')
      .flatMap((container) => readObjects(container, 'ports'))
      .flatMap((port) => readNumber(port, 'hostPort') || []);
  return listPorts(pod).map((port) => {
    const holders = inventory
      .list('pods')
      .filter((each) => readText(each, 'spec.nodeName') !== '' && listPorts(each).includes(port));
    return joinParts([
      `it asks for the host port ${port}`,
      holders.length > 0 && `which is held by ${formatPods(holders)}`,
    ]);
  });
}

function formatPicked(title: string, object: JsonObject, fields: readonly string[]): string[] {
  const texts = fields.map((field) => [field, renderInline(object[field]).replace(/^\{\}$/, '')]);
  const text = joinParts(texts.map(([field, value]) => value && `${field} ${value}`));
  return text === '' ? [] : [`${title}: ${text}`];
}
