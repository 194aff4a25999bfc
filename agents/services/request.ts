import { omitUndefined } from '#lib/omit-undefined.ts';
import type { ServiceFile, ServiceRequest } from '#protocols/api/service.ts';
import { computeDigest } from '#protocols/ids.ts';
import { isPointer } from '#protocols/repositories/file-mode.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { selectFacts } from '../context/prompts/prompt.ts';
import { isLabelling } from '../context/prompts/reply.ts';
import type { StepContext } from '../context/task/step-context.ts';
import { describeUnread, findSkipReason, lacksPatch } from '../repository/diff/changed-files.ts';
import type { ReviewScope } from '../repository/diff/scope.ts';
import { createFileReader } from '../repository/file-reader.ts';
import { type FileTexts, maskFile } from './mask-file.ts';
import { loadEarlierComments, loadPullRequest } from './thread.ts';

/** Limits of the changed files in one request. Each file costs a request to the forge. */
export const MAX_SERVICE_FILES = 300;
export const MAX_SERVICE_FILE_BYTES = 8_000_000;

/**
 * Builds the request with what a model would get in its first prompt, masked in the same way.
 * @returns with `gap`, the changed files that it omits
 */
export async function buildServiceRequest(
  change: ReviewScope | undefined,
  step: StepContext,
): Promise<{ readonly request: ServiceRequest; readonly gap?: Incomplete }> {
  const { task, manifest, toolContext, parts } = step;
  const { event, general, assignment, documents = [] } = task;
  const pullRequest = await loadPullRequest(step);
  const { data, ...facts } = selectFacts({ ...event, data: { ...event.data, ...omitUndefined({ pullRequest }) } });
  const { files, gap } = change === undefined ? {} : await readFiles(change, step);
  const texts = documents.map(({ heading, text }) => ({ about: heading, text: parts.redact(text) }));
  const request = {
    event_type: event.kind,
    timestamp: event.time,
    data: redactJson(cleanJson({ ...facts, ...data }, event.repository).value, parts.redact) as ServiceRequest['data'],
    general_info: { name: general.name, cluster: parts.self.cluster },
    // A retry reviews the newest commit, for which a stored answer about an earlier one would be wrong.
    key: computeDigest([event.id, assignment?.slot ?? general.name, toolContext.sha ?? ''], 32),
    context: computeDigest([general.name, event.subject], 32),
    instructions: parts.redact(parts.customisations.get(general.name)?.instructions ?? ''),
    output: manifest.output,
    ...omitUndefined({
      labels: isLabelling(manifest, parts) ? manifest.labels : undefined,
      files,
      comments: await loadEarlierComments(step),
      documents: texts.length > 0 ? texts : undefined,
    }),
  };
  return { request, gap };
}

/** A file is sent whole or not at all, because a linter would pass a truncated one. */
async function readFiles({ change, isCut }: ReviewScope, { toolContext, parts }: StepContext) {
  const read = createFileReader(toolContext);
  const mask = (path: string, texts: FileTexts) => maskFile(path, texts, toolContext.redact, parts.syntax);
  const wanted = change.filter((file) => findSkipReason(file) === undefined);
  const files: ServiceFile[] = [];
  const unread: ChangedFile[] = [];
  let bytes = 0;
  for (const file of wanted) {
    const { path, previousPath, status, patch, mode } = file;
    const hasRoom = files.length < MAX_SERVICE_FILES && bytes < MAX_SERVICE_FILE_BYTES;
    // The forge may resolve a symbolic link to a file that is excluded.
    const hasContent = status !== 'removed' && !isPointer(mode);
    const content = hasRoom && hasContent ? await read({ path, ref: toolContext.ref }) : undefined;
    bytes += Buffer.byteLength(`${patch ?? ''}${content ?? ''}`);
    const isWhole =
      hasRoom && bytes <= MAX_SERVICE_FILE_BYTES && !lacksPatch(file) && (content !== undefined || !hasContent);
    const facts = { path, previous_path: previousPath, status, changed_lines: listAddedLines(patch) };
    if (isWhole) files.push({ ...facts, ...(await mask(path, { patch, content })) });
    else unread.push(file);
  }
  const isComplete = unread.length === 0 && !isCut;
  const gap = { state: 'partial', cause: 'size', unread: describeUnread(unread, wanted.length) } as const;
  return { files, gap: isComplete ? undefined : gap };
}

function listAddedLines(patch = ''): number[] {
  return parseDiffLines(patch).flatMap(({ text, line }) => (text.startsWith('+') && line) || []);
}
