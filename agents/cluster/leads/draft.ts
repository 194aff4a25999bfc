import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { joinParts } from '../../context/tools/node-tool.ts';

export interface Subject {
  readonly kind: string;
  /** Empty for a node. */
  readonly namespace: string;
  readonly name: string;
}

/** A fault of an earlier layer can cause one of a later layer, and so comes first. */
export const LAYERS = ['node', 'quota', 'storage', 'pod', 'routing', 'program', 'job', 'change', 'unused'] as const;

/** A lead before it is ranked, masked and truncated. */
export interface Draft {
  readonly subject: Subject;
  readonly isStrong: boolean;
  readonly layer: (typeof LAYERS)[number];
  /** Continues the name of the subject: `has 0 of 2 Pods ready`. */
  readonly state: string;
  /** The most important first, because the end may be omitted. */
  readonly evidence: readonly (string | false | undefined)[];
  /** What may fail because of it. Their leads come after this one. */
  readonly affects?: readonly Subject[];
  /** What fails only because of it, and gets no lead of its own. */
  readonly covers?: readonly Subject[];
  /** Arguments of kubectl. Default: those that describe the subject. */
  readonly command?: readonly string[];
}

export function toSubject(kind: string, object: JsonObject): Subject {
  return { kind, namespace: readText(object, 'metadata.namespace'), name: readText(object, 'metadata.name') };
}

/** `Deployment shop/orders` */
export function formatSubject({ kind, namespace, name }: Subject): string {
  return `${kind} ${joinParts([namespace, name], '/')}`;
}

export function formatCommand({ subject: { kind, namespace, name }, command }: Draft): string {
  const words = command ?? ['describe', kind.toLowerCase(), name];
  return joinShellWords(['kubectl', ...(namespace ? ['-n', namespace] : []), ...words]);
}

/** Returns the name of the owner of a ReplicaSet. */
export function removeHash(name: string): string {
  return name.replace(/-[^-]+$/, '');
}
