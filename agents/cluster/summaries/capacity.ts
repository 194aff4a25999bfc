import { readNumber, readObject, readObjects, readPairs, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { formatSelector, selectObjects } from '../selectors.ts';
import {
  formatConditionWithReason,
  formatFields,
  formatPods,
  listProblems,
  listUnjudged,
  type Related,
  type Summarizers,
  type Summary,
  toSummary,
} from './summary.ts';

export const CAPACITY_SUMMARIES: Summarizers = {
  nodes: { summarize: summarizeNode },
  persistentvolumeclaims: {
    summarize: (claim) => ({
      text: joinParts([
        readText(claim, 'status.phase'),
        readText(claim, 'spec.resources.requests.storage'),
        ...readTexts(claim, 'spec.accessModes'),
        formatFields(claim, 'spec', 'storageClassName', 'volumeName'),
        formatVolumeMode(claim),
        formatLabels('selector', formatSelector(readObject(claim, 'spec.selector'))),
      ]),
      isUnhealthy: readText(claim, 'status.phase') !== 'Bound',
    }),
  },
  persistentvolumes: {
    summarize: (volume) => ({
      text: joinParts([
        readText(volume, 'status.phase'),
        readText(volume, 'spec.capacity.storage'),
        ...readTexts(volume, 'spec.accessModes'),
        formatFields(volume, 'spec', 'storageClassName', 'claimRef.namespace', 'claimRef.name'),
        formatVolumeMode(volume),
        formatLabels('labels', readPairs(volume, 'metadata.labels')),
      ]),
      isUnhealthy: readText(volume, 'status.phase') === 'Failed',
    }),
  },
  'storageclasses.storage.k8s.io': {
    summarize: (storageClass) =>
      toSummary([
        readText(storageClass, 'provisioner'),
        readText(storageClass, 'volumeBindingMode'),
        readObject(storageClass, 'metadata.annotations')['storageclass.kubernetes.io/is-default-class'] === 'true' &&
          'default',
      ]),
  },
  'volumeattachments.storage.k8s.io': {
    summarize: (attachment) => ({
      text: joinParts([
        formatFields(attachment, 'spec', 'source.persistentVolumeName', 'nodeName'),
        formatFields(attachment, 'status', 'attached', 'attachError.message', 'detachError.message'),
      ]),
      isUnhealthy: readText(attachment, 'status.attached') !== 'true',
    }),
  },
  resourcequotas: { summarize: summarizeQuota },
  limitranges: {
    summarize: (range) => ({ text: readObjects(range, 'spec.limits').map(formatLimit).join('; ') }),
  },
  'priorityclasses.scheduling.k8s.io': {
    summarize: (priority) => ({ text: formatFields(priority, '', 'value', 'globalDefault', 'preemptionPolicy') }),
  },
  'horizontalpodautoscalers.autoscaling': { summarize: summarizeAutoscaler },
  'poddisruptionbudgets.policy': { related: ['pods'], summarize: summarizeBudget },
};

function summarizeNode(node: JsonObject): Summary {
  const { text, isUnhealthy } = toSummary(
    [
      readText(node, 'status.nodeInfo.kubeletVersion'),
      formatFields(node, 'status.allocatable', 'cpu', 'memory'),
      ...readObjects(node, 'spec.taints').map((taint) => `taint ${taint.key}:${taint.effect}`),
    ],
    listProblems(node),
  );
  // These come last, so that a truncated line keeps the problems.
  return { text: joinParts([text, formatLabels('other conditions', formatSome(listUnjudged(node)))]), isUnhealthy };
}

function formatVolumeMode(object: JsonObject): string {
  return readText(object, 'spec.volumeMode') === 'Block' ? 'volumeMode Block' : '';
}

function formatLabels(name: string, labels: string): string {
  return labels && `${name} {${labels}}`;
}

function summarizeQuota(quota: JsonObject): Summary {
  const used = readObject(quota, 'status.used');
  const rows = Object.entries(readObject(quota, 'spec.hard')).map(([name, hard]) => ({
    text: `${name} ${used[name] ?? 0} of ${hard}`,
    // A limit of 0 forbids a resource on purpose.
    isExhausted: parseQuantity(used[name]) > 0 && parseQuantity(used[name]) >= parseQuantity(hard),
  }));
  return toSummary(
    rows.map(({ text, isExhausted }) => !isExhausted && text),
    rows.map(({ text, isExhausted }) => isExhausted && `${text} (exhausted)`),
  );
}

/** https://kubernetes.io/docs/reference/kubernetes-api/common-definitions/quantity/ */
export function parseQuantity(quantity: unknown): number {
  const [, number, prefix = '', binary] = /^(.*?)(?:([numkKMGTPE])(i)?)?$/.exec(String(quantity)) ?? [];
  const exponent = 'num KMGTPE'.indexOf(prefix.replace('k', 'K') || ' ') - 3;
  return Number(number) * (binary ? 1_024 : 1_000) ** exponent;
}

function formatLimit(limit: JsonObject): string {
  const bounds = ['min', 'max', 'default', 'defaultRequest', 'maxLimitRequestRatio'];
  return `${limit.type}: ${joinParts(bounds.map((bound) => readPairs(limit, bound) && `${bound} {${readPairs(limit, bound)}}`))}`;
}

function summarizeAutoscaler(scaler: JsonObject): Summary {
  const current = readObjects(scaler, 'status.currentMetrics').map((metric) => readMetric(metric, 'current'));
  const metrics = readObjects(scaler, 'spec.metrics')
    .map((metric) => readMetric(metric, 'target'))
    .map(
      ({ name, value }) =>
        `${name} ${current.find((each) => each.name === name)?.value || 'unknown'} (target ${value})`,
    );
  // Scaling the target to zero disables the autoscaler on purpose, and its other conditions are then outdated.
  const disabled = formatConditionWithReason(scaler, 'ScalingDisabled');
  return toSummary(
    [
      `scales ${readText(scaler, 'spec.scaleTargetRef.kind')} ${readText(scaler, 'spec.scaleTargetRef.name')}`,
      formatFields(scaler, 'status', 'currentReplicas', 'desiredReplicas'),
      formatFields(scaler, 'spec', 'minReplicas', 'maxReplicas'),
      ...metrics,
      disabled,
    ],
    disabled ? [] : [...listProblems(scaler), formatConditionWithReason(scaler, 'TooManyReplicas')],
  );
}

/** A metric of the type `ContainerResource` is described in its field `containerResource`. */
function readMetric(metric: JsonObject, side: 'current' | 'target'): { readonly name: string; readonly value: string } {
  const source = readObject(
    metric,
    readText(metric, 'type').replace(/^./, (letter) => letter.toLowerCase()),
  );
  const percent = readText(source, `${side}.averageUtilization`);
  return {
    name: joinParts([readText(source, 'container'), readText(source, 'name') || readText(source, 'metric.name')], '/'),
    value: percent ? `${percent}%` : readText(source, `${side}.averageValue`) || readText(source, `${side}.value`),
  };
}

function summarizeBudget(budget: JsonObject, { pods }: Related): Summary {
  const { selector } = readObject(budget, 'spec');
  const labels = readObject(budget, 'spec.selector');
  // An empty selector selects all Pods, a missing one none.
  const selected = pods && (selector ? selectObjects(pods, labels) : []);
  return toSummary(
    [
      formatFields(budget, 'spec', 'minAvailable', 'maxUnavailable'),
      formatFields(budget, 'status', 'currentHealthy', 'desiredHealthy', 'disruptionsAllowed'),
      `selector ${selector ? `{${formatSelector(labels)}}` : 'none'}${selected ? ` selects ${formatPods(selected)}` : ''}`,
    ],
    [
      readNumber(budget, 'status.expectedPods') > 0 &&
        readNumber(budget, 'status.disruptionsAllowed') === 0 &&
        'blocks evictions',
    ],
  );
}
