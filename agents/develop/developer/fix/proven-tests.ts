import { showsBehaviour } from '#protocols/display/proof-text.ts';
import type { Proof } from '#protocols/work/proof.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { listSide, parseHunks } from '#roles/text/diff/hunks.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { bypassGate } from '../../../context/gate/gate-forge.ts';
import { renderCode, renderCodeBlock } from '../../../context/markdown/outgoing.ts';
import { createFileReader } from '../../../repository/file-reader.ts';
import { loadPullRecords } from '../../../review/pull-records.ts';
import { loadProofs } from '../../../review/queries/proofs.ts';
import { selectProof } from '../../../review/remarks/proofs.ts';
import { hasId } from '../../../review/remarks/remarks.ts';
import type { Change } from '../form.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import type { Remark } from '../pull/feedback.ts';
import { loadOpenRemarks, loadThreadRemarkId } from './remarks.ts';
import { isBare } from './request.ts';

/** The test that shows the behaviour of a finding. */
export type ProvenTest = NonNullable<Proof['test']> & { readonly title: string };

/** Returns the tests of the findings that a `/mindmesh fix` is about: that of its thread, or without an argument all. */
export async function loadProvenTests(
  pull: ForgePullRequest,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<readonly ProvenTest[]> {
  const { kind, subject, data } = work.event;
  const isInThread = kind === 'review_commented';
  // Whether behaviour that was only observed is unwanted is for a person to say, by asking in its thread.
  const isWanted = (proof: Proof) => (isInThread ? showsBehaviour(proof) : proof.result === 'reproduced');
  const proofs = (await loadProofs(subject, parts.tables)).filter(isWanted);
  if (proofs.length === 0 || !(isInThread || isBare(data.comment?.body ?? ''))) return [];
  const id = isInThread ? ((await loadThreadRemarkId(pull, work, parts)) ?? '') : undefined;
  const open = await loadOpenRemarks(pull, await loadPullRecords(subject, parts), work, parts);
  return open
    .filter((remark) => id === undefined || hasId(remark, id))
    .flatMap((remark) => {
      const test = selectProof(remark, proofs)?.test;
      return test === undefined || test.isAltered ? [] : [{ ...test, title: remark.title }];
    });
}

/** Asks an agent to add a test itself. */
export function requestTest(test: ProvenTest, redact: Redact): Remark {
  const request = 'If you fix the finding, add this test unless it exists, and make it pass without weakening it:';
  return { by: 'mindmesh', text: `${describeTest(test, redact)} ${request}\n\n${renderCodeBlock(test.patch, redact)}` };
}

function describeTest({ title, command, directory }: ProvenTest, redact: Redact): string {
  const place = directory === '' || directory === '.' ? '' : ` in ${renderCode(directory, redact)}`;
  return `A test fails as described in the finding "${title}": ${renderCode(command, redact)}${place}.`;
}

/**
 * Adds the tests to the head, so that the model need not write them again.
 * @returns the change to start from, and the remarks that explain it
 */
export async function addProvenTests(
  tests: readonly ProvenTest[],
  { repository, head }: ForgePullRequest,
  { signal }: AssignedTask,
  { forge, redact }: Pick<ReviewParts, 'forge' | 'redact'>,
): Promise<{ readonly changes: Change[]; readonly remarks: readonly Remark[] }> {
  const read = createFileReader({ forge: bypassGate(forge), repository, signal });
  const files = new Map<string, string>();
  const remarks: Remark[] = [];
  for (const test of tests) {
    const path = /^\+\+\+ b\/(.+?)\t?$/m.exec(test.patch)?.[1];
    const current = path && (files.get(path) ?? (await read({ path, ref: head.sha })));
    const text = appendTest(test.patch, current);
    if (path === undefined || text === undefined) {
      remarks.push(requestTest(test, redact));
      continue;
    }
    files.set(path, text);
    const request =
      'It is already in this file, and is committed with your fix. Make it pass without changing it, and write no second one. Remove it if you do not fix the finding.';
    remarks.push({ by: 'mindmesh', place: path, text: `${describeTest(test, redact)} ${request}` });
  }
  const edits = [...files].map(([path, code]) => ({ path, code, edits: [], madeBy: 'command' as const }));
  const change = { files: [], tests: edits, remove: [], rest: [], commitMessage: '', notes: '', confidence: 1 };
  return { changes: files.size === 0 ? [] : [change], remarks };
}

/** The patch of a proof creates a file or appends to one, which may have changed since. Undefined if it does not apply. */
function appendTest(patch: string, current: string | undefined): string | undefined {
  const [hunk, ...others] = parseHunks(patch.slice(patch.indexOf('\n@@ ') + 1)) ?? [];
  if (hunk === undefined || others.length > 0) return undefined;
  const [before, after] = [listSide(hunk, '-'), listSide(hunk, '+')];
  const added = `${after.slice(before.length).join('\n')}\n`;
  if (before.length === 0) return current ? undefined : added;
  if (!current || current.includes(added) || before.some((line, i) => line !== after[i])) return undefined;
  return `${current}${current.endsWith('\n') ? '' : '\n'}${added}`;
}
