import type { Message } from '#roles/ports/models/model.ts';
import { formatHunks, listSide, parseHunks } from '#roles/text/diff/hunks.ts';
import { formatRemovalNote } from '#roles/text/markdown/removals.ts';
import { cleanMarkdown } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { formatLinesResult, formatTextResult } from '../context/tools/tool-result.ts';
import { formatCommand, type TestSuite } from '../repository/testing/suite.ts';
import type { Checkout, ProofStep } from './checkout.ts';
import { listNearestTests } from './existing-tests.ts';
import { isTestFile } from './file-roles.ts';
import type { Claim } from './state.ts';
import { MAX_TEST_BYTES } from './test-file.ts';

const TEMPLATES = 'generals/_prove';
/** More lines before the finding than after it: the signature and its documentation are there. */
const CODE_LINES = { before: 50, after: 25 };
const EXAMPLE_LINES = 35;
const MAX_TEST_PATHS = 6;
const MAX_PART_CHARS = 4_000;

interface TestSetup {
  readonly suite: TestSuite;
  /** The command with which an existing test passed in the sandbox. */
  readonly checked?: string;
}

/** Returns a first prompt with all that most tests need, so that the model can answer without tools. */
export async function buildProofPrompt(
  claim: Claim,
  { suite, checked }: TestSetup,
  checkout: Checkout,
  step: ProofStep,
): Promise<readonly Message[]> {
  const { templates, redact } = step.parts;
  const { path, line = 1, title, detail, suggestion } = claim;
  const show = (label: string, text: string) => text && formatTextResult(label, text, redact, [], MAX_PART_CHARS);
  const range = { from: Math.max(1, line - CODE_LINES.before), to: (suggestion?.endLine ?? line) + CODE_LINES.after };
  const tests = listNearestTests(path, checkout.facts.paths).slice(0, MAX_TEST_PATHS);
  const replaced = suggestion && `Replace lines ${suggestion.line} to ${suggestion.endLine} with:`;
  const variables = {
    maxTestBytes: MAX_TEST_BYTES,
    hasOwnTests: checkout.changes.items.some((file) => isTestFile(file.path)),
    isRust: path.endsWith('.rs'),
    isJvm: /\.(?:java|kt|scala)$/.test(path),
    intention: describeIntention(step).text,
    finding: show('FINDING', `${path}${claim.line === undefined ? '' : `:${line}`}: ${title}\n${detail}`),
    suggestion: show('SUGGESTION', suggestion === undefined ? '' : `${replaced}\n${suggestion.replacement}`),
    code: showLines(await checkout.readMasked(path), range, redact),
    diff: show('DIFF', selectHunks(path, range, checkout, redact)),
    command: show('COMMAND', formatCommand(suite)),
    checked: show('COMMAND', checked ?? ''),
    tests: show('PATHS', tests.join('\n')),
    example: showLines(tests[0] && (await checkout.readMasked(tests[0])), { from: 1, to: EXAMPLE_LINES }, redact),
  };
  return [
    { role: 'system', text: templates.render(`${TEMPLATES}/system`, variables) },
    { role: 'user', text: templates.render(`${TEMPLATES}/user`, variables) },
  ];
}

/** Returns the title and the description of the change, without what the forge hides from people (T7). */
export function describeIntention({ parts: { pull, redact }, task }: ProofStep) {
  const body = cleanMarkdown(pull.body, task.event.repository);
  const whole = redact(`${pull.title}\n\n${body.value}`.trim());
  const notes = [formatRemovalNote(body.removed)].filter(Boolean);
  return {
    text: formatTextResult('CHANGE', whole, redact, notes, MAX_PART_CHARS),
    isTruncated: whole.length > MAX_PART_CHARS,
  };
}

interface LineRange {
  readonly from: number;
  readonly to: number;
}

function showLines(text: string | undefined, range: LineRange, redact: Redact): string {
  const result = text === undefined ? undefined : formatLinesResult(text, range, redact);
  return result !== undefined && 'text' in result ? result.text : '';
}

function selectHunks(path: string, { from, to }: LineRange, { changes }: Checkout, redact: Redact): string {
  // Masked as a whole, because a private key may span hunks.
  const patch = redact(changes.items.find((file) => file.path === path)?.patch ?? '');
  const near = parseHunks(patch)?.filter(
    (hunk) => hunk.newStart <= to && hunk.newStart + listSide(hunk, '+').length >= from,
  );
  return near?.length ? formatHunks(near) : patch;
}
