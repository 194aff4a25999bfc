import { IssueBodySchema, IssueTargetSchema } from '#protocols/effects/effect-bodies.ts';
import type { EffectKey, EffectRef, EffectTarget } from '#protocols/effects/effects.ts';
import { type Marker, parseEffectKey, withMarker } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { ConvergingAdapter } from '#roles/ports/effects.ts';
import type { OwnIssue } from '#roles/ports/forge/forge.ts';
import type { OwnAccount } from '../own-account.ts';
import { IssueSchema, listOwnIssues, toOwnIssue } from '../own-issues.ts';
import { decodeInput, ifFound, splitRepository, toEffectRef } from '../rest.ts';

const GET = 'GET /repos/{owner}/{repo}/issues/{issue_number}';
const CREATE = 'POST /repos/{owner}/{repo}/issues';
const UPDATE = 'PATCH /repos/{owner}/{repo}/issues/{issue_number}';

/**
 * Opens and edits issues (E2). Their id is their number. Only those of our own account count, because anybody can copy a marker.
 * https://docs.github.com/rest/issues/issues
 */
export class IssueEffect implements ConvergingAdapter {
  readonly class = 'converging';
  readonly #parts: OwnAccount;

  constructor(parts: OwnAccount) {
    this.#parts = parts;
  }

  async list(target: EffectTarget, key: EffectKey, signal: AbortSignal): Promise<readonly EffectRef[]> {
    const { number, ...query } = decodeInput('issue', IssueTargetSchema, target);
    if (number !== undefined) return [toIssueRef(await this.#read(target, String(number), signal))];
    const own = await listOwnIssues(this.#parts, query, signal);
    return own.filter(({ body }) => parseEffectKey(body) === key).map(toIssueRef);
  }

  async write(target: EffectTarget, marker: Marker, body: unknown, signal: AbortSignal): Promise<EffectRef> {
    const { title, text, stamp } = decodeInput('issue', IssueBodySchema, body);
    const issue = { ...decodeTarget(target), title, body: withMarker(text, marker, stamp) };
    return toIssueRef(toOwnIssue(await this.#parts.api.fetchOne(CREATE, issue, IssueSchema, signal)));
  }

  /** @throws MeshError `effect-conflict` unless the issue is open and has the expected text */
  async rewrite(target: EffectTarget, id: string, marker: Marker, body: unknown, signal: AbortSignal): Promise<void> {
    const { title, text, stamp, expected } = decodeInput('issue', IssueBodySchema, body);
    const change = { title, body: withMarker(text, marker, stamp) };
    const current = await this.#read(target, id, signal);
    if (issueTextHash(current) === issueTextHash(change)) return;
    if (current.state !== 'open' || issueTextHash(current) !== expected)
      throw new MeshError('effect-conflict', { kind: 'issue', key: marker.key, problem: 'it was edited or closed' });
    await this.#parts.api.request(UPDATE, { ...decodeTarget(target), issue_number: id, ...change }, signal);
  }

  async #read(target: EffectTarget, id: string, signal: AbortSignal): Promise<OwnIssue> {
    const parameters = { ...decodeTarget(target), issue_number: id };
    return toOwnIssue(await this.#parts.api.fetchOne(GET, parameters, IssueSchema, signal));
  }

  /** Only administrators can delete an issue, so a duplicate is closed and its marker removed. */
  async remove(target: EffectTarget, id: string, signal: AbortSignal): Promise<void> {
    const { owner, repo } = decodeTarget(target);
    const change = {
      state: 'closed',
      state_reason: 'not_planned',
      body: 'Closed as a duplicate: mindmesh opened this issue twice.',
    };
    await ifFound(this.#parts.api.request(UPDATE, { owner, repo, issue_number: id, ...change }, signal));
  }
}

function toIssueRef({ number, url }: OwnIssue): EffectRef {
  return toEffectRef({ id: number, html_url: url });
}

function decodeTarget(target: EffectTarget) {
  return splitRepository(decodeInput('issue', IssueTargetSchema, target).repository);
}
