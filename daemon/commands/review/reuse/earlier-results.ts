import { createFileReader } from '#agents/repository/file-reader.ts';
import { readPublished } from '#agents/review/publishing/published.ts';
import { SUMMARY_SLOT } from '#agents/review/queries/history.ts';
import { recordProof } from '#agents/review/remarks/proofs.ts';
import { collectAllRemarks } from '#agents/review/remarks/restore-remarks.ts';
import { recordJudgement } from '#agents/review/remarks/verdicts.ts';
import { errorMessage } from '#protocols/errors.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { listConfiguredProviders } from '../../../node/models/model-plan.ts';
import { type GeneralOutcome, recordDistribution, recordOutcomes } from '../generals.ts';
import { computeFingerprint, createToolContext, type ReuseParts, type ReviewInputs } from './fingerprint.ts';
import type { ChangeAtHead } from './moved-lines.ts';
import { ResultDirectory } from './result-directory.ts';
import { capturePlaces, hasSamePlaces } from './saved-places.ts';
import { type FinishedReview, moveToHead, type SavedReview, SavedReviewSchema, toSavedReview } from './saved-review.ts';

interface ReuseOptions extends ReviewInputs {
  readonly dir: string;
  readonly onProgress: (line: string) => void;
}

interface ReusedReview extends Pick<SavedReview, 'head' | 'contextLimits'> {
  readonly outcomes: readonly GeneralOutcome[];
}

interface EarlierResults {
  /** Set if the change was reviewed before. The log then has the records of that review, moved to the current head. */
  readonly reused?: ReusedReview;
  /** Saves a review for later runs, unless rules replaced a model in it. Never throws. */
  save(review: FinishedReview): Promise<void>;
}

/**
 * Looks for an earlier review of the same change. A node instead fetches the diff of the reviewed commit, but in CI
 * that commit may no longer exist.
 * @returns undefined if the inputs of the review cannot be read
 */
export async function openEarlierResults(
  options: ReuseOptions,
  parts: ReuseParts,
): Promise<EarlierResults | undefined> {
  const { dir, config, pull, files, signal, onProgress } = options;
  const secrets = listConfiguredProviders(config.model).flatMap(({ apiKey }) => apiKey?.reveal() ?? []);
  const directory = new ResultDirectory({ dir, secrets, onProblem: onProgress });
  const readFile = createFileReader({ forge: parts.forge, repository: pull.repository, signal });
  const change: ChangeAtHead = { files, read: (path) => readFile({ path, ref: pull.head.sha }) };
  const tolerate = (problem: string) => (error: unknown) => void onProgress(`${problem}: ${errorMessage(error)}`);

  const fingerprint = await computeFingerprint(options, parts).catch(tolerate('Cannot look for an earlier result'));
  if (fingerprint === undefined) return undefined;
  const saved = directory.read(fingerprint, SavedReviewSchema);
  const moved =
    saved && (await adapt(saved, change, options, parts).catch(tolerate('Cannot reuse the earlier result')));
  const write = async (review: FinishedReview) => {
    if (review.results.some(({ degraded, leftOut }) => degraded !== undefined && leftOut === undefined)) return;
    const places = await capturePlaces(files, createToolContext(options, parts));
    directory.write(fingerprint, redactJson(await toSavedReview(review, change, places), parts.redact));
  };
  return {
    reused: moved && (await replay(moved, options, parts)),
    save: (review) => write(review).catch(tolerate(`Cannot save the result in ${dir}`)),
  };
}

/** Returns the review at the current head, or reports why it no longer applies. */
async function adapt(saved: SavedReview, change: ChangeAtHead, options: ReuseOptions, parts: ReuseParts) {
  const { request, pull, onProgress } = options;
  const reject = (reason: string) => void onProgress(`Not reusing the earlier result, because ${reason}`);
  const { failOn } = request;
  if (failOn && saved.remarks.some(({ severity, isUnverified }) => isUnverified && isAtLeast(severity, failOn)))
    return reject('a finding that meets --fail-on was not verified');
  if (!(await hasSamePlaces(saved.places, change.files, createToolContext(options, parts))))
    return reject('a hunk has moved, or its position could not be compared');
  if (!(await matchesPullRequest(saved, options, parts)))
    return reject('the findings on the pull request have changed');
  return (await moveToHead(saved, pull, change)) ?? reject('the code of a finding has changed');
}

/**
 * Reviewers answer in view of the remarks that are already posted. Their answer is incomplete if one of those was
 * deleted since, and outdated if another version of the change was reviewed in between.
 */
async function matchesPullRequest({ remarks }: SavedReview, inputs: ReviewInputs, parts: ReuseParts): Promise<boolean> {
  const { pull, event, signal } = inputs;
  const published = await readPublished(pull, event, parts.threads, signal);
  const posted = collectAllRemarks([], published, { head: pull.head.sha, redact: parts.redact });
  const isAccountedFor = ({ ids, severity, isOpen, isCarried }: SavedReview['remarks'][number]) => {
    const same = posted.filter(({ id }) => ids.includes(id));
    if (isCarried) return same.some((each) => each.severity === severity);
    const wasFixed = same.length === 0 && published.threads.some(({ remark }) => ids.includes(remark));
    return !(isOpen && wasFixed);
  };
  return remarks.every(isAccountedFor) && posted.every(({ id }) => remarks.some(({ ids }) => ids.includes(id)));
}

/** Writes the records that the generals, the check of findings and the proofs would write. */
async function replay(
  saved: SavedReview,
  { event, manifests }: ReviewInputs,
  parts: ReuseParts,
): Promise<ReusedReview> {
  const outcomes = manifests.flatMap((manifest) =>
    saved.results.filter(({ general }) => general === manifest.name).map((result) => ({ manifest, result })),
  );
  await recordDistribution(event, manifests, parts);
  await recordOutcomes(event, outcomes, parts);
  const { id: eventId, subject, actor } = event;
  const judge = { eventId, subject, actor, slot: SUMMARY_SLOT, general: generalOfSlot(SUMMARY_SLOT) };
  for (const each of saved.judgements) await recordJudgement(judge, `checked ${each.remarks.join()}`, each, parts);
  for (const each of saved.proofs) await recordProof(judge, each, parts);
  return { head: saved.head, contextLimits: saved.contextLimits, outcomes };
}
