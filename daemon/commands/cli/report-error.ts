import { asMeshError, ERRORS } from '#protocols/errors.ts';
import { toExitCode } from './exit-codes.ts';
import { selectPaint } from './output/paint.ts';
import { defuseCommands, escapeUnsafe, sanitize } from './output/sanitize.ts';
import type { Terminal } from './terminal.ts';

/** An error as a command reports it. */
interface ErrorReport {
  readonly code: string;
  readonly detail: string;
  readonly fix: string;
  readonly exit: number;
}

export interface ReportErrorOptions {
  readonly json: boolean;
  /** The command that lists valid operands. */
  readonly listedBy?: string;
}

/** Prints the error and its fix, for `-o json` as JSON. Returns the exit code. */
export function reportError(error: unknown, { json, listedBy }: ReportErrorOptions, terminal: Terminal): number {
  const original = toErrorReport(error);
  // A specific fix is more useful than the list.
  const isUnlisted =
    original.code === 'not-found' && original.fix === ERRORS['not-found'].fix && listedBy !== undefined;
  const report = isUnlisted ? { ...original, fix: `List them with \`mindmesh ${listedBy}\`.` } : original;
  const { stderr } = terminal;
  if (json) {
    const { code, detail, fix } = report;
    stderr.write(`${escapeUnsafe(JSON.stringify({ type: `urn:mindmesh:problem:${code}`, code, detail, fix }))}\n`);
  } else {
    const paint = selectPaint(stderr, terminal.env);
    const text = `${paint.red('error:')} ${sanitize(report.detail, '\n')}\n${paint.bold('fix:')} ${sanitize(report.fix)}\n`;
    stderr.write(defuseCommands(text));
  }
  return report.exit;
}

/** Treats an error of the daemon as if it had happened here. */
function toErrorReport(thrown: unknown): ErrorReport {
  const error = asMeshError(thrown);
  const { code, detail, status } = error.facts;
  if (error.code === 'daemon-refused') {
    return {
      code: String(code),
      detail: String(detail),
      fix: error.fix,
      exit: toExitCode(String(code), Number(status)),
    };
  }
  return { code: error.code, detail: error.message, fix: error.fix, exit: toExitCode(error.code) };
}
