import { BoundedMap } from '#lib/bounded-map.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { flatMapInTurns } from '#lib/turns.ts';
import { hasTrait } from '#protocols/generals.ts';
import { computeDigest } from '#protocols/ids.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { hasOwnManifest, type StepContext } from '../../context/task/step-context.ts';
import { findSkipReason } from '../../repository/diff/changed-files.ts';
import { formatShortList } from '../../repository/diff/page-text.ts';
import { digestPatch } from '../../repository/diff/prepared-patch.ts';
import type { ReviewScope } from '../../repository/diff/scope.ts';
import { findDuty, isChosenByPerson } from './relevance.ts';
import { listFieldFiles } from './signals.ts';
import type { AnalysisState } from './state.ts';

/** Less is shown: it shares the code reviewer's cached prompt, and one round of tool calls would cost more. */
export const MIN_OTHER_FIELD_CHARS = 10_000;
/** Of the paths in a note for people. */
const MAX_NOTE_LIST_CHARS = 250;

/** Roughly the number of concurrent reviews of one specialist. */
const MAX_FIELDS = 4;
const FIELDS = new WeakMap<StepContext['manifest'], BoundedMap<string, ReadonlySet<string>>>();

/** What one general reads of a change. The other paths are only named, and are no gap in its review. */
export interface NarrowedScope extends ReviewScope {
  readonly otherFields?: readonly string[];
}

/** Removes the files that a built-in reviewer need not read, unless a person has chosen that reviewer. */
export async function narrowScope(scope: ReviewScope, state: AnalysisState, step: StepContext): Promise<NarrowedScope> {
  if (state.reviewing === undefined || !isShipped(step) || isChosenByPerson(step)) return scope;
  const source = scope.files.filter((file) => findSkipReason(file) === undefined);
  const outside = new Set(await listOutsideField(source, scope, state, step));
  if (outside.size === 0) return scope;
  const files = scope.files.filter((file) => !outside.has(file));
  return { ...scope, files, otherFields: [...outside].map(({ path }) => path) };
}

/** Records in the session that files were omitted, so that its result claims no more. */
export function withNarrowing(state: AnalysisState, { otherFields }: NarrowedScope): AnalysisState {
  const { reviewing } = state;
  if (reviewing === undefined || otherFields === undefined) return state;
  return { ...state, reviewing: { ...reviewing, narrowed: { ...reviewing.narrowed, toField: true } } };
}

/** Returns notes for people. */
export function describeNarrowing({ files, otherFields }: NarrowedScope, title: string): string[] {
  if (otherFields === undefined) return [];
  const shown = files.filter((file) => findSkipReason(file) === undefined).map(({ path }) => path);
  const list = formatShortList(shown, MAX_NOTE_LIST_CHARS);
  return [`${title} skipped ${plural(otherFields.length, 'file')} outside its field. In its field: ${list}.`];
}

/** An org's own instructions may be about any file. */
function isShipped(step: StepContext): boolean {
  return !hasOwnManifest(step) && !step.parts.customisations?.has(step.manifest.name);
}

/** Only a signal points at files. A request, or the fix for an open remark, may be about any. */
async function listOutsideField(
  source: readonly ChangedFile[],
  scope: ReviewScope,
  state: AnalysisState,
  step: StepContext,
): Promise<readonly ChangedFile[]> {
  const isLarge = (files: readonly ChangedFile[]) =>
    sumBy(files, ({ patch = '' }) => patch.length) >= MIN_OTHER_FIELD_CHARS;
  if (state.joined === undefined || !isLarge(source) || !hasReaderOfAll(step)) return [];
  if ((await findDuty(scope, state, step)) !== undefined) return [];
  const field = await findFieldOnce(scope, step);
  const outside = source.filter(({ path }) => !field.has(path));
  return outside.length < source.length && isLarge(outside) ? outside : [];
}

/** Every batch and turn of a review needs the field, and finding it scans the whole change. */
async function findFieldOnce(scope: ReviewScope, step: StepContext): Promise<ReadonlySet<string>> {
  const fields = FIELDS.getOrInsertComputed(
    step.manifest,
    () => new BoundedMap<string, ReadonlySet<string>>(MAX_FIELDS),
  );
  const patches = await flatMapInTurns(scope.files, (file) => [digestPatch(file)]);
  const key = computeDigest([step.task.event.id, scope.since ?? '', patches.join()]);
  const field = fields.get(key) ?? new Set((await listFieldFiles(scope, step)).map(({ path }) => path));
  fields.set(key, field);
  return field;
}

function hasReaderOfAll({ parts: { manifests } }: StepContext): boolean {
  return manifests
    .values()
    .some(({ name, appliesTo, tools }) => hasTrait(name, 'reads-first') && !appliesTo && tools.includes('read_diff'));
}
