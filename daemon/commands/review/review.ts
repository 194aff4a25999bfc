import { tmpdir } from 'node:os';
import { withDefinitions } from '#agents/context/prompts/definitions.ts';
import { createDefaultParts } from '#agents/handlers.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { abortable } from '#lib/timeout.ts';
import type { LocalReviewProgress, LocalReviewView, ReviewUsage } from '#protocols/api/review.ts';
import { formatOmittedFindings } from '#protocols/display/omitted-findings.ts';
import { formatJoined } from '#protocols/display/specialist-text.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import { OwnSecrets } from '#roles/text/secrets/own-secrets.ts';
import { createRedactor, redactJson } from '#roles/text/secrets/redact.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import { loadGenerals } from '../../adapters/templates/generals.ts';
import type { Config } from '../../node/config/config.ts';
import { composeEndpoints } from '../../node/endpoints.ts';
import { composeCodeReaders } from '../../node/forges/repository-access.ts';
import { buildModelPlan, listConfiguredProviders } from '../../node/models/model-plan.ts';
import { collectSecrets } from '../../node/secrets.ts';
import { type CheckoutRequest, openCheckoutTarget } from './checkout/checkout-target.ts';
import { createOpenedEvent, measureChange, toRequestedEvent } from './event.ts';
import { collectFindings } from './findings.ts';
import {
  type GeneralOutcome,
  recordAcceptances,
  runGenerals,
  type Selection,
  selectGenerals,
  withoutApprovals,
  withoutForgeTools,
} from './generals.ts';
import { Interruption } from './interruption.ts';
import { MemoryLog } from './memory-log.ts';
import {
  combineStates,
  describeInterruption,
  describeWork,
  findCheckFailure,
  formatAssumedNote,
  formatReusedNote,
  formatVerdict,
  INTERRUPTED_NOTE,
  listCheckNotes,
  listContextLimits,
  MODEL_FIX,
  NO_MODEL_NOTE,
  sumUsage,
  toGeneralReview,
} from './report.ts';
import { keepAlive, PEER, SILENT_LOG, SILENT_METER } from './standalone.ts';
import { withTemporaryDirectory } from './temporary-directory.ts';
import { listMismatches, listTriedGenerals, type TriedFile } from './tried-files.ts';

export interface ReviewOptions {
  readonly config: Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly signal: AbortSignal;
  readonly onProgress: LocalReviewProgress;
  /** Receives the usage at the end, also of work that was interrupted or failed. */
  readonly onUsage?: (usage: ReviewUsage) => void;
  /** Not part of the request, which an MCP client writes: only the user may name a file with instructions. */
  readonly files?: readonly TriedFile[];
  /** Where reviews are saved, and reused while the change stays the same. Not part of the request either. */
  readonly resultsDir?: string;
}

const UNLISTED_NOTE = 'The changed files could not be listed. Run the command again, or review fewer commits.';

interface Reviewed {
  readonly view: LocalReviewView;
  /** With `prove`: returns the view with its proofs. If the signal aborts, with those that are finished. */
  readonly prove?: () => Promise<LocalReviewView>;
}

/**
 * Reviews a change in this process, with the code of a node. Stops as soon as the signal aborts, but returns what the
 * finished generals found as `interrupted`, and a review that was only waiting for its proofs.
 * @throws MeshError `usage`, `not-found`, `git-failed`, `general-invalid`, `sandbox-missing`, or a forge error
 */
export async function reviewChange(request: CheckoutRequest, options: ReviewOptions): Promise<LocalReviewView> {
  options.signal.throwIfAborted();
  return withTemporaryDirectory(tmpdir(), async (dir) => {
    using _ = keepAlive();
    const interruption = new Interruption(options.signal);
    try {
      const { view, prove } = await abortable(reviewIn(dir, request, options, interruption), interruption.reading);
      return (await prove?.()) ?? view;
    } finally {
      interruption.end();
    }
  });
}

async function reviewIn(
  dir: string,
  request: CheckoutRequest,
  options: ReviewOptions,
  interruption: Interruption,
): Promise<Reviewed> {
  const { config, env, files: tried = [], resultsDir } = options;
  const named = [...request.generals, ...listTriedGenerals(tried)];
  const { work: signal, reading } = interruption;
  const runtime = createRuntime(SILENT_LOG);
  const startedAt = runtime.monotonic();
  const secrets = new OwnSecrets(collectSecrets(config));
  const redact = createRedactor(secrets);
  const onProgress = (line: string) => signal.aborted || options.onProgress(redact(line));
  const log = new MemoryLog(PEER, runtime.ulid(), redact);
  const providers = listConfiguredProviders(config.model);
  interruption.onEnd(() => options.onUsage?.(sumUsage(log.records, providers)));
  const hasModel = buildModelPlan(config.model, providers).classes.small.length > 0;
  if ((request.requireModel || request.prove) && !hasModel) {
    const flag = request.prove ? '--prove' : '--require-model';
    throw new MeshError('usage', { problem: `${flag} is set, but no model is configured` }, { fix: MODEL_FIX });
  }
  const targetParts = { config, env, dir, runtime, redact, learnSecret: secrets.learn, signal: reading };
  // Loads the model client while git runs.
  const [target, models] = await Promise.all([
    request.url === undefined
      ? openCheckoutTarget(request, targetParts)
      : import('./pull-target.ts').then((each) => each.openPullTarget(request, targetParts)),
    providers.length > 0 ? import('./attended-model.ts') : undefined,
  ]);
  const prover = request.prove
    ? await (await import('./proof/prover.ts')).openProver(target, { ...targetParts, signal })
    : undefined;
  const { pull, forge, destination } = target;
  const { repository, number, base, head } = pull;
  const commits = { base: base.sha, head: head.sha };
  const changed = target.isUnknown
    ? { items: [], cut: false }
    : await forge.changedFiles({ repository, number, commits }, signal);
  const size = measureChange(changed.items);
  const finish = (view: Omit<LocalReviewView, 'change' | 'usage' | 'durationMs'>): LocalReviewView => ({
    ...view,
    change: { ...target.change, ...size },
    usage: sumUsage(log.records, providers),
    durationMs: Math.round(runtime.monotonic() - startedAt),
  });
  if (size.files === 0) {
    const hint =
      target.change.kind === 'uncommitted' ? ['To review commits, pass their base, such as --base main.'] : [];
    const notes = [...target.notes, ...(changed.cut ? [UNLISTED_NOTE] : hint)];
    const isUnknown = target.isUnknown === true || changed.cut;
    const view = finish({
      state: isUnknown ? 'not-done' : 'complete',
      verdict: isUnknown ? 'Not reviewed.' : 'No changes to review.',
      advice: [],
      findings: [],
      generals: [],
      notes,
    });
    return { view };
  }

  const own = await loadGenerals({ own: config.node.generalsDir });
  const loaded = tried.reduce((each, { definitions }) => withDefinitions(each, definitions), own);
  const offered = request.url === undefined ? withoutForgeTools(loaded.manifests) : loaded.manifests;
  const folders = { ...loaded, manifests: destination ? offered : withoutApprovals(offered) };
  const opened = createOpenedEvent(pull, size, config.node.org, runtime);
  const { manifests, team } = selectGenerals({ ...request, generals: named }, opened, config, folders);
  if (request.isGate && !hasModel && !manifests.every(hasEndpoint)) {
    const fix = `${MODEL_FIX} To accept the fixed rules, which miss most bugs, add --allow-no-model.`;
    throw new MeshError('usage', { problem: 'the change cannot pass, because no model is configured' }, { fix });
  }
  const event = toRequestedEvent(opened, named.length > 0 ? manifests.map(({ name }) => name) : []);
  const onStep = (general: string, step: string) =>
    onProgress(`${folders.manifests.get(general)?.title ?? 'Check'}: ${step}`);
  const stores = { journal: log, tables: log, runtime, meter: SILENT_METER, redact };
  const onAssumed = (assumed: AssumedContext) => onProgress(formatAssumedNote(assumed));
  const model = models?.composeAttendedModel(config.model, { ...stores, onStep, onAssumed });
  const { offline } = config.effects;
  const readers = await composeCodeReaders(config, target.directories, stores);
  const { org, cluster, region } = config.node;
  const self = { peer: PEER, name: 'review', org, cluster, region, roles: [], generals: [], version: '' };
  const parts = {
    ...createDefaultParts(self),
    ...stores,
    ...folders,
    ...readers,
    model,
    findEndpoint: (await composeEndpoints(config)).find,
    offline,
    forge,
    reviewDefaults: () => [...target.exclusions, { source: 'the configuration', values: config.reviews }],
    threads: destination?.threads,
  };

  await recordAcceptances(event, target.accepted ?? [], parts);
  const mismatches = listMismatches(tried, opened, changed.items);
  for (const warning of target.warnings ?? []) onProgress(warning);
  const inputs = { request, config, tried, pull, event, manifests, team, files: changed.items, signal, onProgress };
  // A service may have changed since an earlier result.
  const earlier =
    resultsDir !== undefined && model !== undefined && !changed.cut && !manifests.some(hasEndpoint)
      ? await (await import('./reuse/earlier-results.ts')).openEarlierResults({ ...inputs, dir: resultsDir }, parts)
      : undefined;
  const reused = earlier?.reused;
  // The findings of a reused review are checked already.
  const checkParts = reused ? { ...parts, model: undefined } : parts;
  const files = `${plural(size.files, 'file')}, +${size.additions} -${size.deletions}`;
  if (!reused) onProgress(`Reviewing ${target.change.name} (${files}): ${formatTeam({ manifests, team })}`);
  const toReview = (outcome: GeneralOutcome) => toGeneralReview(outcome, model?.getFailure(outcome.manifest.name));
  const onDone = (outcome: GeneralOutcome) => {
    const review = toReview(outcome);
    if (review.state === 'reviewed' || review.state === 'partial') interruption.noteResult();
    onStep(outcome.manifest.name, describeWork(review));
  };
  const onRequested = ({ name }: Manifest) => onStep(name, 'requested by the code reviewer');
  const run = { event, manifests, team, signal, onRequested, onDone };
  const outcomes = reused?.outcomes ?? (await runGenerals(run, parts));
  reading.throwIfAborted();
  const generals = outcomes.map(toReview);

  const onCheck = () => onProgress('Checking the findings against the code');
  const source = { pull, event, signal, failOn: request.failOn, onCheck };
  const checked = signal.aborted ? undefined : await unlessAborted(collectFindings(source, checkParts), signal);
  const { findings, remarks, all, hidden, recorded, ...collected } =
    checked ?? (await collectFindings({ ...source, signal: reading }, { ...parts, model: undefined }));
  const advice = collected.advice.map(({ title, text }) => `${title}: ${text}`);
  // After an interruption or a reuse, the records blame the missing check on a missing model.
  const check = checked && checkParts.model ? recorded : { judgements: [], verdicts: reused ? recorded.verdicts : [] };
  const notes = model === undefined && !manifests.every(hasEndpoint) ? [NO_MODEL_NOTE] : listCheckNotes(check);
  if (reused) notes.unshift(formatReusedNote(reused.head));
  const contextLimits = reused?.contextLimits ?? listContextLimits(model?.assumedContexts ?? [], log.records);
  notes.push(...mismatches, ...target.notes, ...listNotes(outcomes), ...contextLimits);
  if (hidden > 0)
    notes.push(`Findings hidden by reviews.severity in .mindmesh.yaml, and ignored by --fail-on: ${hidden}.`);
  const hasRejected = check.verdicts.some(({ outcome }) => outcome === 'rejected');
  const omissions = { hidden, isUnread: hasOnlyUnreadFiles(outcomes), hasRejected };
  const verdict = formatVerdict(findings, generals, omissions);
  const checkFailure = findCheckFailure(check);
  const texts = { advice, ...(checkFailure && { checkFailure }), ...(contextLimits.length > 0 && { contextLimits }) };
  const state = combineStates(generals);
  const view = { state, verdict, ...maskTexts(texts), findings, generals, reused: reused && { head: reused.head } };
  if (checked === undefined) {
    notes.push(INTERRUPTED_NOTE);
    const posted = destination === undefined ? undefined : false;
    return { view: finish({ ...view, ...describeInterruption(findings), ...maskTexts({ generals, notes }), posted }) };
  }
  const save = async (records: typeof recorded) => {
    if (state !== 'complete' || check.judgements.some(({ unchecked }) => unchecked)) return;
    const results = outcomes.map(({ result }) => result);
    await earlier?.save({ head: (reused ?? target.change).head, results, all, recorded: records, contextLimits });
  };
  // Saved first, so that a job that cannot post does not pay again.
  if (!reused) await save(recorded);
  const refused = new Set<string>();
  const post = async (records: typeof recorded, what: string, failure: string) => {
    if (destination === undefined) return undefined;
    onProgress(`Posting ${what} to ${pull.url}`);
    const posting = { self: PEER, pull, destination, verdicts: config.effects.reviews === 'verdicts', signal };
    const { tryPostReview } = await import('./post.ts');
    const { problem, isPartial, refusals } = await tryPostReview(records, posting, checkParts);
    if (problem !== undefined) notes.push(`${isPartial ? `Posted only part of ${what}` : failure}: ${problem}`);
    notes.push(...refusals.filter((each) => !refused.has(each)));
    for (const each of refusals) refused.add(each);
    return problem === undefined;
  };
  // Proofs never delay the review on a pull request.
  const posted = await post(recorded, 'the review', 'Not posted');
  const toView = (more: Partial<LocalReviewView> = {}) => {
    const refusals = refused.size > 0 ? [...refused] : undefined;
    return finish({ ...view, ...maskTexts({ generals, notes, refusals }), posted, ...more });
  };
  if (prover === undefined) return { view: toView() };

  const prove = async () => {
    const { length: reviewRecords } = log.records;
    const { proofs, ...proved } = await prover({ event, remarks, findings, onProgress }, parts);
    notes.push(...proved.notes);
    const hasNewProofs = proofs.length > recorded.proofs.length;
    if (hasNewProofs) await save({ ...recorded, proofs });
    if (posted && hasNewProofs) {
      if (signal.aborted) notes.push('The review was posted without its proofs.');
      else await post({ ...recorded, proofs }, 'the proofs', 'The review was posted, but not its proofs');
    }
    const proofUsage = sumUsage(log.records.slice(reviewRecords), providers);
    return toView({
      verdict: formatVerdict(proved.findings, generals, omissions),
      findings: proved.findings,
      proofUsage,
    });
  };
  return { view: toView(), prove };

  function maskTexts<T>(texts: T): T {
    return redactJson(texts, redact) as T;
  }
}

function hasEndpoint({ endpoint }: Manifest): boolean {
  return endpoint !== undefined;
}

function formatTeam({ manifests, team }: Selection): string {
  const certain = manifests.filter(({ name, signals }) => signals === undefined || !team?.specialists.includes(name));
  const others = certain.length < manifests.length ? ', and specialists as needed' : '';
  return `${certain.map(({ title }) => title).join(', ')}${others}`;
}

/** Returns undefined as soon as the signal aborts. */
function unlessAborted<T>(work: Promise<T>, signal: AbortSignal): Promise<T | undefined> {
  return abortable(work, signal).catch((error: unknown) => {
    if (!signal.aborted) throw error;
    return undefined;
  });
}

function hasOnlyUnreadFiles(outcomes: readonly GeneralOutcome[]): boolean {
  const counts = outcomes.flatMap(({ result }) => result.review?.otherFiles ?? []);
  return counts.length > 0 && counts.every(({ excluded, skipped, of }) => excluded + skipped === of);
}

function listNotes(outcomes: readonly GeneralOutcome[]): readonly string[] {
  const results = outcomes.map(({ result }) => result);
  // A general may name a file that the others skip.
  const naming = results.filter((each) => getAnswerer(each).decidesCheck && each.review?.named !== undefined);
  const [fewest] = naming.map(({ skipped = [] }) => skipped).sort((a, b) => a.length - b.length);
  const skipped = fewest ?? [...new Set(results.flatMap((result) => result.skipped ?? []))];
  const excluded = Math.max(0, ...results.map(({ review }) => review?.otherFiles?.excluded ?? 0));
  const omitted = sumBy(results, ({ answer }) => answer.omitted ?? 0);
  return [
    ...outcomes.flatMap(({ manifest, result: { joined } }) => (joined ? formatJoined(manifest.title, joined) : [])),
    ...new Set(results.flatMap(({ notes = [], leftOut, answer }) => (leftOut ? [...notes, answer.summary] : notes))),
    ...new Set(results.flatMap(({ caveats = [] }) => caveats)),
    ...(skipped.length > 0 ? [`Skipped generated, vendored or binary files: ${skipped.join(', ')}.`] : []),
    ...(excluded > 0 ? [`Not read: ${plural(excluded, 'file')} excluded by reviews.paths in .mindmesh.yaml.`] : []),
    ...(omitted > 0 ? [formatOmittedFindings(omitted)] : []),
  ];
}
