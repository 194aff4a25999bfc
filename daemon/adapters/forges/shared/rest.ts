import * as z from 'zod';
import { ignoreError } from '#lib/ignore-error.ts';
import { truncate } from '#lib/truncate.ts';
import type { EffectRef } from '#protocols/effects/effects.ts';
import { hasCategory, MeshError } from '#protocols/errors.ts';
import { parseRepositoryName } from '#protocols/repositories/repository-name.ts';
import { describeZodError } from '#protocols/zod-error.ts';
import type { IssueRef, Listing } from '#roles/ports/forge/forge.ts';

/** Values for the placeholders in the route. The others become the query of a GET or the body. */
export type RestParameters = Readonly<Record<string, unknown>>;

export interface PaginationOptions<T> {
  readonly route: string;
  readonly parameters: RestParameters;
  readonly schema: z.ZodType<T>;
  /** No further page is requested after this many items; the last page is kept whole. Default: no limit. */
  readonly limit?: number;
  /** Name of the field that holds the list, if the response is an object. */
  readonly listField?: string;
}

/**
 * The REST API of GitHub, or of a forge that follows it. Routes are like `GET /repos/{owner}/{repo}`. Methods throw a
 * `MeshError` with a category.
 */
export interface RestApi {
  request(route: string, parameters: RestParameters, signal: AbortSignal): Promise<{ readonly status: number }>;
  fetchOne<T>(route: string, parameters: RestParameters, schema: z.ZodType<T>, signal: AbortSignal): Promise<T>;
  fetchAll<T>(options: PaginationOptions<T>, signal: AbortSignal): Promise<Listing<T>>;
}

/** GitHub's ids are beyond the safe integers of JavaScript. */
export const IdSchema = z.union([z.int(), z.bigint()]);
export type Id = z.infer<typeof IdSchema>;

/**
 * Validates the input of an effect. A failure is a bug, so a retry does not help.
 * @throws MeshError `effect-invalid`
 */
export function decodeInput<T>(kind: string, schema: z.ZodType<T>, value: unknown): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new MeshError('effect-invalid', { kind, problem: describeZodError(parsed.error) });
}

/** Returns the route parameters `{owner}` and `{repo}`. */
export function splitRepository(repository: string): { readonly owner: string; readonly repo: string } {
  const { owner, name: repo } = parseRepositoryName(repository);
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

/** Returns undefined if the object does not exist. */
export function ifFound<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreError(request, (error) => hasCategory(error, 'not-found'));
}

/** Returns undefined if the object does not exist, or if the token may not see it. */
export function ifVisible<T>(request: Promise<T>): Promise<T | undefined> {
  return ignoreError(request, (error) => hasCategory(error, 'not-found') || hasCategory(error, 'forbidden'));
}

export function toEffectRef({ id, html_url: url }: { readonly id: Id; readonly html_url?: string | null }): EffectRef {
  return { id: String(id), ...(url && { url }) };
}

/** Sorts by id, lowest first. */
export function byId(a: { readonly id: Id }, b: { readonly id: Id }): number {
  return a.id < b.id ? -1 : a.id > b.id ? 1 : 0;
}

const MAX_MESSAGE_CHARS = 300;

/** Collapses a server's message into one short line. */
export function truncateMessage(text: string): string {
  return truncate(text.replaceAll(/\s+/g, ' ').trim(), MAX_MESSAGE_CHARS);
}
