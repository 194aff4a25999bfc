import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import type { ClusterResource } from '#roles/ports/node-tools.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { isTrue, judgeCondition, readTime } from './conditions.ts';

/** An object in one line. */
export interface Summary {
  readonly text: string;
  readonly isUnhealthy?: boolean;
}

/**
 * Objects of other kinds, of the same namespace or of none. A kind is missing unless all its objects were read, so
 * that a summary never reports something as absent that it could not see.
 */
export type Related = Partial<Readonly<Record<ClusterResource, readonly JsonObject[]>>>;

export interface Summarizer {
  readonly related?: readonly ClusterResource[];
  readonly summarize: (object: JsonObject, related: Related, now: number) => Summary;
}

/** By the name of the kind, like `deployments.apps`. */
export type Summarizers = Readonly<Record<string, Summarizer>>;

type Part = string | false | undefined;

/** The object is unhealthy if it has a problem. */
export function toSummary(facts: readonly Part[], problems: readonly Part[] = []): Summary {
  return { text: joinParts([...facts, ...problems]), isUnhealthy: problems.some(Boolean) };
}

/** Lists the conditions that report a failure by an agreed meaning. */
export function listProblems(object: JsonObject, path = 'status.conditions'): string[] {
  return readObjects(object, path)
    .filter((condition) => judgeCondition(condition) === 'failing')
    .map(formatCondition);
}

/** Lists the conditions without an agreed meaning: first the true ones, then those that changed most recently. */
export function listUnjudged(node: JsonObject): string[] {
  const readChange = (condition: JsonObject) => readTime(condition, 'lastTransitionTime') ?? 0;
  return readObjects(node, 'status.conditions')
    .filter((condition) => !['failing', 'good'].includes(judgeCondition(condition) ?? ''))
    .sort((a, b) => Number(isTrue(b)) - Number(isTrue(a)) || readChange(b) - readChange(a))
    .map((each) => formatCondition(isTrue(each) ? each : { type: each.type, status: each.status }));
}

/** Shows a condition that explains a state, such as a suspension, but that is no problem. */
export function formatConditionWithReason(object: JsonObject, reason: string): string {
  const found = readObjects(object, 'status.conditions').find((each) => each.reason === reason);
  return found ? formatCondition(found) : '';
}

export function formatCondition(condition: JsonObject): string {
  const reason = formatReason(condition);
  return joinParts([readText(condition, 'type'), readText(condition, 'status')], '=') + (reason && ` (${reason})`);
}

export function formatReason(state: JsonObject): string {
  return joinParts([readText(state, 'reason'), readText(state, 'message')], ': ');
}

/** An empty path means the object itself. */
export function formatFields(object: JsonObject, path: string, ...names: readonly string[]): string {
  const values = names.map((name) => [name, readText(object, joinParts([path, name], '.'))]);
  return joinParts(values.map(([name, value]) => value && `${name} ${value}`));
}

export function readName(object: JsonObject): string {
  return readText(object, 'metadata.name');
}

/** `2 Pods (a, b)`, `no Pod` */
export function formatPods(pods: readonly JsonObject[]): string {
  return pods.length === 0 ? 'no Pod' : `${plural(pods.length, 'Pod')} (${formatSome(pods.map(readName), 3)})`;
}
