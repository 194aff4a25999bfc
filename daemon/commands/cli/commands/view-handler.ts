import { plural } from '#lib/plural.ts';
import type { ListName, ListPage, ListQuery } from '#protocols/api/operator-api.ts';
import { type Args, getString, isOn, usageError } from '../args.ts';
import { createChangeWaiter } from '../client/change-waiter.ts';
import type { OperatorClient } from '../client/client.ts';
import { createClient } from '../client/socket.ts';
import type { CommandHandler } from '../command.ts';
import { EXIT } from '../exit-codes.ts';
import { createDisplay, parseFormat, print } from '../format.ts';
import { render } from '../output/render.ts';
import type { Format, Rendering } from '../output/rendering.ts';
import { reportError } from '../report-error.ts';
import type { Terminal } from '../terminal.ts';
import { pickArgs } from './requests.ts';

/** Fetches the data that a command shows. */
export type FetchView<T> = (client: OperatorClient, args: Args, terminal: Terminal) => Promise<T>;

/** Returns the filters of a list from the command line. */
export type QueryBuilder<Name extends ListName> = (args: Args) => ListQuery<Name> | Promise<ListQuery<Name>>;

/** Returns a line about the items that a page omits, or about why it is empty. */
export type ListNote = (client: OperatorClient, args: Args, isEmpty: boolean) => Promise<string>;

interface ViewResult<T> {
  readonly view: T;
  /**
   * Says what the view omits. Written to standard error, so that standard output has the same form as for a complete
   * view.
   */
  readonly notice?: string;
}

/** Fetches a view from the daemon and prints it, once or for as long as `--watch` runs. */
export function createViewHandler<T>(fetchView: FetchView<T>, rendering: Rendering<T>): CommandHandler {
  return createViewAndNoticeHandler(async (...params) => ({ view: await fetchView(...params) }), rendering);
}

/** The same for one page of a list. */
export function createListHandler<Name extends ListName>(
  name: Name,
  buildQuery: QueryBuilder<Name>,
  rendering: Rendering<ListPage<Name>['items']>,
  note?: ListNote,
): CommandHandler {
  return createViewAndNoticeHandler(async (client, args) => {
    const query = { ...pickArgs(args, 'limit', 'cursor'), ...(await buildQuery(args)) } as ListQuery<Name>;
    const { items, next } = await client.page(name, query);
    const truncationNotice = `Showing the first ${plural(items.length, 'result')}. Increase --limit, or continue with --cursor ${next}\n`;
    const omissions = (await note?.(client, args, items.length === 0)) ?? '';
    return { view: items, notice: omissions + (next === undefined ? '' : truncationNotice) };
  }, rendering);
}

/** The same for a view that comes with a notice. */
export function createViewAndNoticeHandler<T>(
  fetchView: FetchView<ViewResult<T>>,
  rendering: Rendering<T>,
): CommandHandler {
  return async (args, terminal) => {
    const client = await createClient(args, terminal);
    const load = () => fetchView(client, args, terminal);
    if (isOn(args, 'watch')) return watch(load, rendering, { client, args, terminal });
    const { view, notice } = await load();
    await print(view, rendering, args, terminal);
    if (notice) terminal.stderr.write(notice);
    return EXIT.ok;
  };
}

const CLEAR_SCREEN = '\u001b[H\u001b[2J\u001b[3J';

/**
 * Redraws the view on a terminal. Otherwise appends what is new: lines for people, whole documents for programs. Exits
 * with 0 on Ctrl-C. Keeps retrying while the daemon is unavailable.
 */
async function watch<T>(
  fetch: () => Promise<ViewResult<T>>,
  rendering: Rendering<T>,
  { client, args, terminal }: { readonly client: OperatorClient; readonly args: Args; readonly terminal: Terminal },
): Promise<number> {
  const format = parseFormat(args);
  const interval = await parseInterval(args);
  const { stdout } = terminal;
  let noticeLines = 0;
  const draw = async () => {
    const { view, notice = '' } = await fetch();
    const text = await render(view, format, rendering, createDisplay(terminal));
    // Not compared as text, because its cursor changes with the list.
    const lines = notice.split('\n').length - 1;
    if (!stdout.isTTY && lines > noticeLines) terminal.stderr.write(notice);
    noticeLines = lines;
    // A redraw would wipe it off the screen.
    return stdout.isTTY ? text + notice : text;
  };
  let previous = await draw();
  const wait = createChangeWaiter(client, terminal.interrupted());
  stdout.write(stdout.isTTY ? CLEAR_SCREEN + previous : previous);
  let isFailing = false;
  while (await wait(interval)) {
    try {
      const next = await draw();
      if (!stdout.isTTY) stdout.write(diffOutput(previous, next, format));
      else if (next !== previous || isFailing) stdout.write(CLEAR_SCREEN + next);
      previous = next;
      isFailing = false;
    } catch (error) {
      if (!isFailing) reportError(error, { json: format === 'json' }, terminal);
      isFailing = true;
    }
  }
  return EXIT.ok;
}

/** Returns what `next` adds to `previous`. */
export function diffOutput(previous: string, next: string, format: Format): string {
  if (format === 'json' || format === 'yaml') {
    if (previous === next) return '';
    return format === 'yaml' ? `---\n${next}` : next;
  }
  const before = new Set(previous.split('\n'));
  const lines = next.split('\n').filter((line) => !before.has(line));
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}

async function parseInterval(args: Args): Promise<number> {
  const { parseDuration } = await import('#protocols/settings/units.ts');
  const text = getString(args, 'interval') ?? '2s';
  const ms = parseDuration(text);
  if (ms === undefined || ms < 100) {
    throw usageError(`--interval takes a duration of at least 100ms, like 2s, not ${text}`);
  }
  return ms;
}
