import { readNumber, readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { truncateMiddle } from '#lib/truncate.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { formatSome } from '../../render.ts';
import { parseQuantity } from '../../summaries/capacity.ts';
import { readName } from '../../summaries/summary.ts';
import { formatAge } from '../format-age.ts';
import { readWrites } from '../reading/reduce.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { listSecrets } from './secrets.ts';

/** Compares what a workload runs with what it ran before, and with what it should run. */

const RECENT_ROLLOUT_MS = 3 * HOUR_MS;
const MAX_DIFFERENCE_CHARS = 90;

/** `rolled out 4 min ago: resources.limits.cpu was none, is 20m` */
export function describeRecentRollout(workload: ExaminedWorkload, now: number): string | undefined {
  const { rollout } = workload;
  const age = now - Date.parse(rollout?.created ?? '');
  const isRecent = rollout !== undefined && rollout.revisions > 1 && age < RECENT_ROLLOUT_MS;
  return isRecent ? joinParts([`rolled out ${formatAge(age)} ago`, describeDifferences(workload)], ': ') : undefined;
}

/** Returns the start of what the last rollout changed. Values that can be shown say more, and come first. */
export function describeDifferences(workload: ExaminedWorkload): string {
  const differences = workload.rollout?.differences ?? [];
  const texts = differences
    .filter((line) => line.startsWith(' spec.'))
    .sort((a, b) => Number(a.includes(WITHHELD)) - Number(b.includes(WITHHELD)))
    .map((line) => truncateMiddle(line.replace(/^ spec\.(?:containers\[[^\]]*\]\.)?/, ''), MAX_DIFFERENCE_CHARS));
  const secrets = texts.length === 0 && differences.length > 0 ? listSecrets(workload) : [];
  if (secrets.length > 0) return `only its metadata, but the new Pods have reread the Secret ${formatSome(secrets, 3)}`;
  return joinParts([texts[0], texts.length > 1 && plural(texts.length - 1, 'more change')], '; ');
}

/** Says why a write to a workload has not reached its Pods, or has stopped its Jobs. */
export function describeHold({ object, kind }: ExaminedWorkload): string | false {
  if (readText(object, 'spec.suspend') === 'true') return 'is suspended';
  const isBehind =
    kind !== 'DaemonSet' && readNumber(object, 'status.updatedReplicas') < readNumber(object, 'status.replicas');
  const strategy = readObject(object, 'spec.updateStrategy');
  const why =
    (readText(object, 'spec.paused') === 'true' && 'is paused') ||
    (strategy.type === 'OnDelete' && 'has the update strategy OnDelete') ||
    (readNumber(strategy, 'rollingUpdate.partition') > 0 && 'has a partition');
  return isBehind && why && `${why}, so Pods still run its old template`;
}

/** A webhook or an autoscaler may have overwritten an image or a limit, and then changing the template does not help. */
export function describeDrift(workload: ExaminedWorkload, { inventory }: Scene): string | false {
  const { object, template, failing } = workload;
  const [pod] = failing;
  const written = readWrites(object ?? {}).find(({ fields }) =>
    fields.some((field) => /^spec(?:\.template)?$/.test(field)),
  );
  // An older Pod may be of an older template.
  if (written === undefined || readText(pod, 'metadata.creationTimestamp') <= written.time || describeHold(workload))
    return false;
  if (readNumber(object, 'status.updatedReplicas') < readNumber(object, 'status.replicas')) return false;
  const differences = readObjects(template, 'spec.containers').flatMap((wanted) => {
    const actual = readObjects(pod, 'spec.containers').find(({ name }) => name === wanted.name);
    return ['image', 'resources.limits.memory', 'resources.limits.cpu'].flatMap((path) => {
      const [asked, got] = [readText(wanted, path), readText(actual, path)];
      const isSame = asked === '' || asked === got || parseQuantity(asked) === parseQuantity(got);
      return isSame ? [] : `${path} ${got || 'none'} instead of ${asked}`;
    });
  });
  const webhooks = inventory.list('mutatingwebhookconfigurations').filter(changesPods).map(readName);
  const suspects = webhooks.length > 0 ? `, perhaps by the mutating webhook ${formatSome(webhooks, 3)}` : '';
  return differences.length > 0 && `its Pod was changed at admission${suspects}, and has ${formatSome(differences, 2)}`;
}

function changesPods(configuration: JsonObject): boolean {
  const rules = readObjects(configuration, 'webhooks').flatMap((webhook) => readObjects(webhook, 'rules'));
  return rules.some((rule) => readTexts(rule, 'resources').some((resource) => ['pods', '*'].includes(resource)));
}
