import * as z from 'zod';
import type { EffectRef } from '../../protocols/effects.ts';
import { hasCode, MeshError } from '../../protocols/errors.ts';
import type { IssueRef } from '../../roles/ports/forge.ts';

/** Current ids are beyond the safe integers of JavaScript. */
export const IdSchema = z.union([z.int(), z.bigint()]);
export type Id = z.infer<typeof IdSchema>;

/** Validates the data of a response. @throws MeshError `github-nonsense` */
export function decodeReply<T>(schema: z.ZodType<T>, { data }: { readonly data: unknown }, request: string): T {
  const parsed = schema.safeParse(data);
  if (parsed.success) return parsed.data;
  throw new MeshError('github-nonsense', { request, problem: z.prettifyError(parsed.error) });
}

/**
 * Validates what other parts of mindmesh pass to an effect. A failure is a bug, so a retry does not help. @throws
 * MeshError `effect-invalid`
 */
export function decodeInput<T>(kind: string, schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new MeshError('effect-invalid', { kind, problem: z.prettifyError(parsed.error) });
}

/** Returns the route parameters `{owner}` and `{repo}`. */
export function splitRepository(repository: string): { readonly owner: string; readonly repo: string } {
  const [owner = '', repo = ''] = repository.split('/');
  return { owner, repo };
}

/** Formats a route with its placeholders filled in, for messages: `GET /repos/acme/app/issues/7`. */
export function formatRequest(route: string, parameters: Readonly<Record<string, unknown>>): string {
  return route.replace(/\{\+?(\w+)\}/g, (placeholder, name) => String(parameters[name] ?? placeholder));
}

/** Returns the route parameters of a pull request. */
export function toPullParameters({ repository, number }: IssueRef) {
  return { ...splitRepository(repository), pull_number: number };
}

/** Returns the route parameters of an issue, or of a pull request where it counts as one. */
export function toIssueParameters({ repository, number }: IssueRef) {
  return { ...splitRepository(repository), issue_number: number };
}

/** Returns undefined if GitHub answers that the object does not exist. */
export async function ifFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (hasCode(error, 'github-not-found')) return undefined;
    throw error;
  }
}

export function toEffectRef({
  id,
  html_url: url,
}: {
  readonly id: Id;
  readonly html_url?: string | null | undefined;
}): EffectRef {
  return { id: String(id), ...(url && { url }) };
}

/** Sorts by id, lowest first. */
export function byId(a: { readonly id: Id }, b: { readonly id: Id }): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}
