import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type AuditCursor, AuditCursorSchema, type AuditFeed } from '#protocols/api/audit.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import { writeFileAtomic } from '../../../../node/config/write-file.ts';
import { type Args, getString, isOn, usageError } from '../../args.ts';
import { createChangeWaiter } from '../../client/change-waiter.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { reportError } from '../../report-error.ts';
import type { Terminal } from '../../terminal.ts';
import { parseGeneralFilter, parseSince, pickArgs } from '../requests.ts';

const POLL_MS = 2_000;

/**
 * Prints each action as a line of JSON, until Ctrl-C. Keeps retrying while the daemon is unavailable. The cursor is
 * saved after its lines are written, so delivery is at least once.
 */
export const run: CommandHandler = async (args, terminal) => {
  checkOptions(args);
  const cursorFile = getString(args, 'cursor-file');
  const file = cursorFile === undefined ? undefined : resolve(terminal.cwd, cursorFile);
  let cursor = file === undefined ? undefined : await readCursor(file);
  const client = await createClient(args, terminal);
  const query = { ...pickArgs(args, 'subject'), ...parseGeneralFilter(args), ...(await parseSince(args)) };
  const fetchFeed = () => client.auditFeed({ ...query, cursor });
  let feed: AuditFeed | undefined = await fetchFeed();
  const ended = new AbortController();
  const signal = AbortSignal.any([terminal.interrupted(), ended.signal]);
  const wait = createChangeWaiter(client, signal);
  try {
    for (;;) {
      if (feed !== undefined) {
        await printFeed(feed, terminal);
        const text = JSON.stringify(feed.cursor);
        if (file !== undefined && text !== JSON.stringify(cursor)) await writeFileAtomic(file, `${text}\n`);
        cursor = feed.cursor;
      }
      if (feed?.more ? signal.aborted : !(await wait(POLL_MS))) return EXIT.ok;
      const wasUnavailable: boolean = feed === undefined;
      feed = await fetchFeed().catch((error: unknown) => {
        if (isClientError(error)) throw error;
        if (!wasUnavailable) reportError(error, { json: true }, terminal);
        return undefined;
      });
    }
  } finally {
    ended.abort();
  }
};

function checkOptions(args: Args): void {
  if (!isOn(args, 'follow')) throw usageError('--cursor-file requires --follow');
  const other = isOn(args, 'watch') ? 'watch' : Object.keys(pickArgs(args, 'limit', 'cursor'))[0];
  if (other !== undefined) throw usageError(`--follow cannot be combined with --${other}`);
  const format = getString(args, 'output') ?? 'json';
  if (format !== 'json') throw usageError(`--follow writes JSON lines, not ${format}`);
}

/** Retrying does not fix a revoked token, or a request that the daemon does not know. */
function isClientError(error: unknown): boolean {
  const status = error instanceof MeshError ? Number(error.facts.status) : Number.NaN;
  return hasCode(error, 'token-refused') || (status >= 400 && status < 500 && status !== 429);
}

async function printFeed({ lines, missed }: AuditFeed, terminal: Terminal): Promise<void> {
  const detail = `retention deleted ${missed} records before they were read, so any actions in them are missing`;
  if (missed > 0) terminal.stderr.write(`warning: ${detail}\n`);
  const gap = missed > 0 ? [{ at: terminal.now(), action: 'audit-gap', payload: { records: missed, detail } }] : [];
  const text = [...gap, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('');
  if (text !== '') await new Promise<void>((written) => terminal.stdout.write(text, written));
}

/** Returns undefined if there is no file yet. @throws MeshError `file-unusable` */
async function readCursor(file: string): Promise<AuditCursor | undefined> {
  try {
    const text = await readFile(file, 'utf8');
    return text === '' ? undefined : AuditCursorSchema.parse(JSON.parse(text));
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ENOENT') return undefined;
    if (code !== undefined) throw new MeshError('file-unusable', { file, problem: errorMessage(error) });
    const fix = 'Use another file, or delete this one to start again from --since.';
    throw new MeshError('file-unusable', { file, problem: 'it is not a cursor file of `audit --follow`' }, { fix });
  }
}
