import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { type AuditCursor, AuditCursorSchema, type AuditFeed } from '../../../../protocols/api/audit.ts';
import { MeshError, messageOf } from '../../../../protocols/errors.ts';
import { writeWhole } from '../../../config/write-file.ts';
import { type Args, isOn, textOf, usageError } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import { waitForNews } from '../../client/wake.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { reportFault } from '../../fault.ts';
import type { Terminal } from '../../terminal.ts';
import { generalOf, given, sinceOf } from '../requests.ts';

const POLL_MS = 2_000;

/**
 * Prints each action as a line of JSON, until ctrl-C. Waits for a daemon that goes away in between. The cursor is saved
 * after its lines are written, so an end at any moment may repeat lines, but loses none.
 */
export const run: Verb = async (args, terminal) => {
  checkOptions(args);
  const named = textOf(args, 'cursor-file');
  const file = named === undefined ? undefined : resolve(terminal.cwd, named);
  let cursor = file === undefined ? undefined : await readCursor(file);
  const client = await clientOf(args, terminal);
  const query = { ...given(args, 'subject'), ...generalOf(args), ...(await sinceOf(args)) };
  const ask = () => client.auditFeed({ ...query, ...(cursor && { cursor }) });
  let feed: AuditFeed | undefined = await ask();
  const ended = new AbortController();
  const signal = AbortSignal.any([terminal.interrupted(), ended.signal]);
  const wait = waitForNews(client, signal);
  try {
    for (;;) {
      if (feed !== undefined) {
        await print(feed, terminal);
        const text = JSON.stringify(feed.cursor);
        if (file !== undefined && text !== JSON.stringify(cursor)) await writeWhole(file, `${text}\n`);
        cursor = feed.cursor;
      }
      if (feed?.more ? signal.aborted : !(await wait(POLL_MS))) return EXIT.ok;
      const wasAway: boolean = feed === undefined;
      feed = await ask().catch((error: unknown) => {
        if (isRefusal(error)) throw error;
        if (!wasAway) reportFault(error, { json: true }, terminal);
        return undefined;
      });
    }
  } finally {
    ended.abort();
  }
};

function checkOptions(args: Args): void {
  if (!isOn(args, 'follow')) throw usageError('--cursor-file needs --follow');
  const other = isOn(args, 'watch') ? 'watch' : Object.keys(given(args, 'limit', 'cursor'))[0];
  if (other !== undefined) throw usageError(`--follow does not take --${other}`);
  const format = textOf(args, 'output') ?? 'json';
  if (format !== 'json') throw usageError(`--follow writes JSON lines, not ${format}`);
}

/** Waiting does not mend a revoked token, or a request that the daemon does not know. */
function isRefusal(error: unknown): boolean {
  const status = error instanceof MeshError ? Number(error.facts.status) : Number.NaN;
  return status >= 400 && status < 500 && status !== 429;
}

async function print({ lines, missed }: AuditFeed, terminal: Terminal): Promise<void> {
  const detail = `the retention dropped ${missed} records before they were read; actions among them are missing`;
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
    const { code } = Object(error);
    if (code === 'ENOENT') return undefined;
    if (code !== undefined) throw new MeshError('file-unusable', { file, problem: messageOf(error) });
    const fix = 'Name another file, or remove this one to begin again at --since.';
    throw new MeshError('file-unusable', { file, problem: 'it holds no cursor of `audit --follow`' }, { fix });
  }
}
