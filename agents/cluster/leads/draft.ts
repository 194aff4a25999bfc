import { readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';

export interface Subject {
  readonly kind: string;
  /** Empty for a node. */
  readonly namespace: string;
  readonly name: string;
}

/** A fault of an earlier layer can cause one of a later layer, and so comes first. */
export const LAYERS = [
  'node',
  'quota',
  'storage',
  'pod',
  'routing',
  /** A write that trouble followed. */
  'change',
  'program',
  'job',
  /** What an object reports of itself, often because a workload fails. */
  'status',
  /** Such as a change that no trouble has followed. */
  'recent',
  /** Errors that are old, rare or over. */
  'noise',
  'unused',
] as const;

/** Evidence that quotes lines of a log that are no errors. They may be about customers, so they are never posted. */
export interface Routine {
  readonly routine: string;
}

/** A lead before it is ranked, masked and truncated. */
export interface Draft {
  readonly subject: Subject;
  readonly isStrong: boolean;
  readonly layer: (typeof LAYERS)[number];
  /** Continues the name of the subject: `has 0 of 2 Pods ready`. */
  readonly state: string;
  /** The most important first, because the end may be omitted. */
  readonly evidence: readonly (string | Routine | false | undefined)[];
  /** What may fail because of it. Their leads come after this one. */
  readonly affects?: readonly Subject[];
  /** What fails only because of it, and gets no lead of its own. */
  readonly covers?: readonly Subject[];
  /** If another check reports the same object, this one only adds its strength and its evidence. */
  readonly isAside?: boolean;
  /** Nothing connects it to the alerts, so it quotes no log. */
  readonly isUnrelated?: boolean;
  /** Of a change. Among equals, the newest comes first. */
  readonly time?: number;
  /** Optional reads without which its evidence is incomplete. */
  readonly needs?: readonly string[];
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

/** `2 workloads: Deployment shop/web, Deployment shop/api` */
export function formatWorkloads(workloads: readonly Subject[]): string {
  return `${plural(workloads.length, 'workload')}: ${formatSome(workloads.map(formatSubject), 3)}`;
}

export function formatCommand({ subject: { kind, namespace, name }, command }: Draft): string {
  const words = command ?? ['describe', kind.toLowerCase(), name];
  return joinShellWords(['kubectl', ...(namespace ? ['-n', namespace] : []), ...words]);
}

/** Returns the name of the owner of a ReplicaSet. */
export function removeHash(name: string): string {
  return name.replace(/-[^-]+$/, '');
}
