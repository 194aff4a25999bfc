import { readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import type { ClusterResource } from '#roles/ports/node-tools.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';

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

/** Conditions that are bad if they are true. All others are bad unless they are. */
const BAD_IF_TRUE =
  /Pressure$|Unavailable$|Fail|Limited$|Problem$|Deadlock$|^Frequent|^Readonly|^Suspended$|^Stalled$|Degraded$|Error$|Warning$|^Conflicted$/;

export function isBadIfTrue(type: unknown): boolean {
  return BAD_IF_TRUE.test(String(type));
}

export function listProblems(object: JsonObject, path = 'status.conditions'): string[] {
  return readObjects(object, path)
    .filter(({ type, status }) => isBadIfTrue(type) === (status === 'True'))
    .map(formatCondition);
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
