import { createAgentHandler, type HandlerParts } from '#agents/handlers.ts';
import { abortable } from '#lib/timeout.ts';
import type { ReviewRequest } from '#protocols/api/review.ts';
import { asMeshError, MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait, resolveGeneralName } from '#protocols/generals.ts';
import { buildSlotId } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import { toFilesTarget } from '#protocols/records/override-record.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import type { Result } from '#protocols/work/result.ts';
import { formReviewTeam, hasSkippedFiles, type ReviewTeam } from '#protocols/work/review-team.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { WorkflowRunner } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import { buildRouteTable } from '#roles/orchestrator/routing/definitions/route-table.ts';
import { routeEvent } from '#roles/orchestrator/routing/routes.ts';
import type { LoadedGenerals } from '../../adapters/templates/generals.ts';
import type { Config } from '../../node/config/config.ts';
import type { Acceptance } from './acceptances.ts';

const FAILED_ANALYSIS: Analysis = {
  ...createNoteAnalysis('Not reviewed.'),
  incomplete: { state: 'not-done', cause: 'failures' },
};

const INTERRUPTED_ANALYSIS: Analysis = { ...FAILED_ANALYSIS, incomplete: { state: 'not-done', cause: 'cancelled' } };

/** The result of one general's review. */
export interface GeneralOutcome {
  readonly manifest: Manifest;
  readonly result: Result;
  /** The error that ended the review early. */
  readonly error?: MeshError;
}

export interface Selection {
  readonly manifests: readonly Manifest[];
  /** Set if the code reviewer reads first. */
  readonly team?: ReviewTeam;
}

/**
 * Returns the named generals, or else those that the routes select.
 * @throws MeshError `not-found`, `usage` if no route matches
 */
export function selectGenerals(
  { generals: named, reviewers }: Pick<ReviewRequest, 'generals' | 'reviewers'>,
  event: MeshEvent,
  { routes, routing }: Pick<Config, 'routes' | 'routing'>,
  { manifests, definitions }: Pick<LoadedGenerals, 'manifests' | 'definitions'>,
): Selection {
  const rules = buildRouteTable({ ...routing, routes, generals: definitions.generals }).routes;
  const { demands } = routeEvent(event, rules, routing.unrouted);
  const names = named.length > 0 ? named.map(resolveGeneralName) : demands.map(({ general }) => general);
  if (names.length === 0) {
    const problem = 'no route selects a general for this change';
    throw new MeshError(
      'usage',
      { problem },
      { fix: 'Choose a general with --general, such as --general code-review.' },
    );
  }
  const found = names.map((name) => {
    const manifest = manifests.get(name) ?? manifests.get(`${name}-general`);
    if (manifest !== undefined) return manifest;
    const fix = `Set --general to one or more of: ${[...manifests.keys()].join(', ')}.`;
    throw new MeshError('not-found', { what: 'general', id: name }, { fix });
  });
  const isCustom = (rule: string) => rules.some(({ name, origin }) => name === rule && origin === 'file');
  const chosen = named.length > 0 ? names : demands.flatMap(({ general, rule }) => (isCustom(rule) ? general : []));
  return {
    manifests: [...new Set(found)],
    team: formReviewTeam(reviewers ?? routing.reviewers ?? 'one', names, chosen),
  };
}

/** Approvals guard publishing, so they do not block a review that is only printed. */
export function withoutApprovals(manifests: ReadonlyMap<string, Manifest>): ReadonlyMap<string, Manifest> {
  return new Map([...manifests].map(([name, manifest]) => [name, { ...manifest, approval: [] }]));
}

/** A change in a checkout has no comments, checks or issues. */
export function withoutForgeTools(manifests: ReadonlyMap<string, Manifest>): ReadonlyMap<string, Manifest> {
  const isUseful = (tool: string) => !['read_comments', 'read_checks', 'read_issue'].includes(tool);
  return new Map([...manifests].map(([name, each]) => [name, { ...each, tools: each.tools.filter(isUseful) }]));
}

export interface GeneralsRun extends Selection {
  readonly event: MeshEvent;
  readonly signal: AbortSignal;
  readonly onRequested: (manifest: Manifest) => void;
  readonly onDone: (outcome: GeneralOutcome) => void;
}

/**
 * Runs the generals concurrently, then the specialists that the code reviewer requested, and writes the records that an
 * orchestrator and their nodes would write. If the signal aborts, the unfinished generals are cancelled.
 */
export async function runGenerals(run: GeneralsRun, parts: HandlerParts): Promise<readonly GeneralOutcome[]> {
  const { event, manifests, team, signal, onRequested, onDone } = run;
  const { self, journal, runtime } = parts;
  await recordDistribution(event, manifests, parts);
  const handler = createAgentHandler(parts);
  const actions: NewRecord<ActionRecord>[] = [];
  const runner = new WorkflowRunner({ ...parts, onActions: (each) => actions.push(...each) });
  const runOne = async (manifest: Manifest, requested?: ReviewTeam['requested']): Promise<GeneralOutcome> => {
    const { name, specialisations } = manifest;
    const startedAt = runtime.monotonic();
    const general = { name, specialisations, concurrency: 1, capacity: 1 };
    const assignment = { eventId: event.id, slot: buildSlotId(name), attempt: 1, isRepeat: false };
    const answer = async () => {
      const analysis = await handler(runner, {
        general,
        event,
        assignment,
        team: team && { ...team, requested },
        signal,
      });
      if (!isWait(analysis)) return { analysis: withoutRetry(analysis), error: undefined };
      const fix = 'Only a running mesh can request approval. Omit --post, or choose other generals with --general.';
      throw new MeshError('approval-wanted', { what: `the answer of ${name}` }, { fix });
    };
    const { analysis, error } = await abortable(answer(), signal).catch((thrown: unknown) =>
      signal.aborted
        ? { analysis: INTERRUPTED_ANALYSIS, error: undefined }
        : { analysis: FAILED_ANALYSIS, error: asMeshError(thrown) },
    );
    const durationMs = Math.round(runtime.monotonic() - startedAt);
    // Without this note the publisher would overlook a failure, or the answer of a general with its own workflow.
    const review = {
      title: manifest.title,
      head: event.data.pullRequest?.head.sha ?? '',
      least: 'low',
      onLines: false,
    } as const;
    const result = { general: name, cluster: self.cluster, specialisations, review, ...analysis, durationMs };
    return { manifest, result, error };
  };
  const started = manifests.map((manifest) => runOne(manifest));
  const reviewer = started[manifests.findIndex(({ name }) => hasTrait(name, 'reads-first'))];
  const runIfRequested = async (first: GeneralOutcome): Promise<GeneralOutcome> => {
    const { manifest, result } = first;
    if (!hasSkippedFiles(result, result.review) || team?.specialists.includes(manifest.name) !== true) return first;
    const requested = (await reviewer)?.result.requested;
    if (requested?.some(({ general }) => general === manifest.name) !== true) return first;
    onRequested(manifest);
    return withEarlierFindings(await runOne(manifest, requested), first);
  };
  const outcomes = await Promise.all(
    started.map(async (first) => {
      const outcome = await runIfRequested(await first);
      onDone(outcome);
      return outcome;
    }),
  );
  for (const action of actions) await journal.append(action);
  await recordOutcomes(event, outcomes, parts);
  return outcomes;
}

/** What a specialist found in its field stays, even if its review of the whole change fails or overlooks it. */
function withEarlierFindings({ result, ...outcome }: GeneralOutcome, earlier: GeneralOutcome): GeneralOutcome {
  const { findings } = result.answer;
  const others = earlier.result.answer.findings.filter(
    ({ where, line, severity }) =>
      !findings.some((each) => each.where === where && each.line === line && each.severity === severity),
  );
  return { ...outcome, result: { ...result, answer: { ...result.answer, findings: [...findings, ...others] } } };
}

export async function recordDistribution(
  event: MeshEvent,
  manifests: readonly Manifest[],
  { self, journal, runtime }: HandlerParts,
): Promise<void> {
  const header = { at: timestamp(runtime) } as const;
  await journal.append({ ...header, type: 'event', event });
  const candidates = [{ peer: self.peer, cluster: self.cluster, score: 1, rank: 0, reason: 'the only node' }];
  const slots = manifests.map(({ name }) => ({ slot: buildSlotId(name), general: name, candidates }));
  const decision = { revision: 0, number: 0, rule: 'asked', strategy: 'round_robin', priority: 'high', deadline: 0 };
  const { id: eventId, subject, kind } = event;
  await journal.append({ ...header, type: 'distribution', eventId, subject, kind, ...decision, slots, waiting: [] });
}

export async function recordAcceptances(
  { id: eventId, subject }: MeshEvent,
  accepted: readonly Acceptance[],
  { journal, runtime }: HandlerParts,
): Promise<void> {
  for (const { by, codes } of accepted) {
    const at = timestamp(runtime);
    const target = toFilesTarget(codes);
    await journal.append({ type: 'override', at, subject, target, by, reason: '', eventId, decidedAt: at });
  }
}

export async function recordOutcomes(
  event: MeshEvent,
  outcomes: readonly GeneralOutcome[],
  { journal, runtime }: HandlerParts,
): Promise<void> {
  const header = () => ({ at: timestamp(runtime), eventId: event.id }) as const;
  for (const { result } of outcomes)
    await journal.append({ ...header(), type: 'done', slot: buildSlotId(result.general), attempt: 1, result });
  await journal.append({ ...header(), type: 'settled', outcome: 'done' });
}

/** Nothing can retry after the command has exited. */
function withoutRetry(analysis: Analysis): Analysis {
  if (analysis.incomplete === undefined) return analysis;
  const { retryAt: _, ...incomplete } = analysis.incomplete;
  return { ...analysis, incomplete };
}
