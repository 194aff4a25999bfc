import * as z from 'zod';
import { shutdownError } from '#roles/policy/failure.ts';
import type { SandboxResult } from '#roles/ports/code/workspace.ts';
import { stripTerminalCodes } from '#roles/text/terminal-codes.ts';
import { defineTool } from '../../../context/tools/tool.ts';
import { formatTextResult } from '../../../context/tools/tool-result.ts';
import { SandboxUnavailableError } from '../../../repository/testing/unavailable.ts';
import { explainHiddenFiles } from '../hidden-files.ts';
import type { WorkContext } from './work-context.ts';

const MAX_OUTPUT_CHARS = 12_000;
/** Of each end of the output. Far more than is shown, so that no secret is split before it is masked. */
const KEEP_BYTES = 65_536;
const MAX_LIST_CHARS = 4_000;
const NOT_RUN = 'The command could not be run. That says nothing about the code: continue without running commands.';

export type CommandContext = Omit<WorkContext, 'hasSeen' | 'noteWritten' | 'withDoubts'>;

const MASKED_FILES =
  'Your commands see key files with masks in place of keys, so a test that needs a key fails here. The tests that run after your answer get the real files.';

const CommandSchema = z.strictObject({
  command: z
    .string()
    .min(1)
    .max(4_000)
    .refine((text) => !text.includes('\0'), { message: 'contains NUL' }),
  folder: z.string().max(1_000).optional(),
});

export const RUN_COMMAND = defineTool({
  access: 'write',
  description:
    'Runs a shell command in a fresh copy of the repository with your changes and its packages, without network. Its .git has a single commit and no history. Returns the start and the end of long output. Use it for one test, the formatter, the linter or a snapshot update. keepChanges: whether the text files that it changes become part of your change; false for tests. To add a dependency, edit its manifest: it is installed for you, and the lock file is updated.',
  arguments: CommandSchema.extend({ keepChanges: z.boolean() }),
  run: async ({ keepChanges, ...command }, context: WorkContext) => {
    const ran = await runCommand(command, keepChanges, context);
    if ('refusal' in ran) return ran;
    if (!keepChanges || ran.result.unavailable !== undefined) return { text: ran.text };
    return { text: context.withDoubts(`${ran.text}\n${await adoptChanges(ran.result, context)}`), wrote: true };
  },
});

/** `run_command` for proofs, which may not change files. @throws SandboxUnavailableError */
export const TRY_COMMAND = defineTool({
  access: 'read',
  description:
    'Runs a shell command in a fresh copy of the repository with its packages, without network. Its .git has a single commit and no history. What it writes is discarded.',
  arguments: CommandSchema,
  run: async (command, context: CommandContext) => {
    const ran = await runCommand(command, false, context);
    if ('refusal' in ran) return ran;
    if (ran.result.unavailable !== undefined) throw new SandboxUnavailableError(context.redact(ran.result.unavailable));
    return { text: ran.text };
  },
});

async function runCommand(
  { command, folder = '' }: z.infer<typeof CommandSchema>,
  returnsChanges: boolean,
  { copy, redact, signal, remainingMs }: CommandContext,
): Promise<{ readonly text: string; readonly result: SandboxResult } | { readonly refusal: string }> {
  const timeoutMs = Math.floor(remainingMs());
  if (timeoutMs <= 0) return { refusal: 'There is no time left for commands.' };
  const workspace = await copy.checkOut();
  // Models write the root in many ways. The workspace rejects a directory outside it.
  const below = folder.replace(/^\.?(\/|$)|\/$/g, '');
  const where = below === '' ? {} : { folder: below };
  const argv = ['sh', '-c', `PATH="$PWD/node_modules/.bin:$PATH"\n${command}`];
  const limits = { timeoutMs, keepBytes: KEEP_BYTES, keepStartBytes: KEEP_BYTES };
  const result = await workspace.run({ argv, ...where, ...limits, returnsChanges }, signal);
  // The command was killed by a shutdown, and runs again when the task continues.
  if (signal.aborted) throw shutdownError();
  if (result.unavailable !== undefined)
    return { text: formatTextResult('REASON', result.unavailable, redact, [NOT_RUN], MAX_OUTPUT_CHARS), result };
  const hidden = result.hidden === undefined ? [] : [explainHiddenFiles(result.hidden, result.output)];
  const notes = result.exitCode === 0 ? [] : [...(result.notes ?? []), ...hidden];
  const output = stripTerminalCodes([result.output, ...notes].join('\n'));
  // A pipe hides the exit code of a test, so the masks are always mentioned.
  const remarks = [describeEnd(result), ...(result.hasMaskedFiles ? [MASKED_FILES] : [])];
  return { text: formatTextResult('OUTPUT', output, redact, remarks, MAX_OUTPUT_CHARS), result };
}

function describeEnd({ exitCode, timedOut, over }: SandboxResult): string {
  if (timedOut) return 'The command timed out.';
  if (over !== undefined) return `The command exceeded its limit of ${over}.`;
  return exitCode === null ? 'The command was killed by a signal.' : `The command exited with code ${exitCode}.`;
}

/** Adds the command's files to the change, under the same guards as the model's own edits. */
async function adoptChanges({ changes }: SandboxResult, { copy, redact, noteWritten }: WorkContext): Promise<string> {
  if (changes === undefined)
    return 'No changes were kept: the command was stopped, or its changes exceed the size limit.';
  const kept: string[] = [];
  const dropped = changes.dropped.map(({ path, reason }) => `not kept: ${path}: ${reason}`);
  for (const { path } of changes.dropped) if (await copy.isUnwritable(path)) copy.refused.add(path);
  for (const { path, text } of changes.files) {
    // Keeping only the first half of a move would lose the file.
    if (text === null && changes.dropped.length > 0 && (await copy.isUnwritable(path))) {
      copy.refused.add(path);
      dropped.push(`not kept: ${path}: it may have been moved to a file that is not kept`);
      continue;
    }
    if (!copy.isTooLarge(path) && (text ?? undefined) === (await copy.read(path))) continue;
    const problem = await (text === null
      ? copy.remove(path)
      : copy.edit({ path, code: text, edits: [], madeBy: 'command' }));
    if (problem !== undefined) {
      dropped.push(`not kept: ${path}: ${problem}`);
      continue;
    }
    noteWritten(path, 'command');
    kept.push(`${text === null ? 'removed' : 'written'}: ${path}`);
  }
  if (kept.length + dropped.length === 0) return 'The command changed no files.';
  const total = `Files that are now part of your change: ${kept.length}. Not kept: ${dropped.length}.`;
  return formatTextResult('FILES', [...dropped, ...kept].join('\n'), redact, [total], MAX_LIST_CHARS);
}
