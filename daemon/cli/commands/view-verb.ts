import type { ListName, ListPage, ListQuery } from '../../../protocols/api/operator-api.ts';
import { type Args, isOn, textOf, usageError } from '../args.ts';
import type { OperatorClient } from '../client/client.ts';
import { clientOf } from '../client/socket.ts';
import { waitForNews } from '../client/wake.ts';
import type { Verb } from '../command.ts';
import { EXIT } from '../exit-codes.ts';
import { reportFault } from '../fault.ts';
import { formatOf, lookOf, print } from '../format.ts';
import { render } from '../output/render.ts';
import type { Format, Rendering } from '../output/rendering.ts';
import type { Terminal } from '../terminal.ts';
import { given } from './requests.ts';

/** Asks the daemon for what a command shows. */
export type Ask<T> = (client: OperatorClient, args: Args, terminal: Terminal) => Promise<T>;

/** Returns the filters of a list from the command line. */
export type QueryOf<Name extends ListName> = (args: Args) => ListQuery<Name> | Promise<ListQuery<Name>>;

interface Seen<T> {
  readonly view: T;
  /** Says that the view was cut. It goes to standard error, so that programs read the same as for a whole one. */
  readonly cut?: string;
}

/** Asks the daemon for a view and prints it, once or for as long as `--watch` runs. */
export function viewVerb<T>(ask: Ask<T>, rendering: Rendering<T>): Verb {
  return verbOf(async (...asking) => ({ view: await ask(...asking) }), rendering);
}

/** The same for one page of a list. */
export function listVerb<Name extends ListName>(
  name: Name,
  queryOf: QueryOf<Name>,
  rendering: Rendering<ListPage<Name>['items']>,
): Verb {
  return verbOf(async (client, args) => {
    const query = { ...given(args, 'limit', 'cursor'), ...(await queryOf(args)) } as ListQuery<Name>;
    const { items, next } = await client.page(name, query);
    const cut = `There are more than these ${items.length}. Raise --limit, or continue with --cursor ${next}\n`;
    return { view: items, ...(next !== undefined && { cut }) };
  }, rendering);
}

function verbOf<T>(ask: Ask<Seen<T>>, rendering: Rendering<T>): Verb {
  return async (args, terminal) => {
    const client = await clientOf(args, terminal);
    const look = () => ask(client, args, terminal);
    if (isOn(args, 'watch')) return watch(look, rendering, { client, args, terminal });
    const { view, cut } = await look();
    await print(view, rendering, args, terminal);
    if (cut !== undefined) terminal.stderr.write(cut);
    return EXIT.ok;
  };
}

const CLEAR = '\u001b[H\u001b[2J\u001b[3J';

/**
 * Redraws the view on a terminal. Elsewhere appends what is new: lines for people, whole documents for programs.
 * Ends with 0 on ctrl-C. Waits for a daemon that goes away in between.
 */
async function watch<T>(
  fetch: () => Promise<Seen<T>>,
  rendering: Rendering<T>,
  { client, args, terminal }: { readonly client: OperatorClient; readonly args: Args; readonly terminal: Terminal },
): Promise<number> {
  const format = formatOf(args);
  const interval = await intervalOf(args);
  const { stdout } = terminal;
  let wasCut = false;
  const draw = async () => {
    const { view, cut = '' } = await fetch();
    const text = await render(view, format, rendering, lookOf(terminal));
    if (!stdout.isTTY && !wasCut && cut !== '') terminal.stderr.write(cut);
    wasCut = cut !== '';
    // A redraw would wipe it off the screen.
    return stdout.isTTY ? text + cut : text;
  };
  let shown = await draw();
  const wait = waitForNews(client, terminal.interrupted());
  stdout.write(stdout.isTTY ? CLEAR + shown : shown);
  let troubled = false;
  while (await wait(interval)) {
    try {
      const next = await draw();
      if (stdout.isTTY ? next !== shown || troubled : false) stdout.write(CLEAR + next);
      else if (!stdout.isTTY) stdout.write(news(shown, next, format));
      shown = next;
      troubled = false;
    } catch (error) {
      if (!troubled) reportFault(error, { json: format === 'json' }, terminal);
      troubled = true;
    }
  }
  return EXIT.ok;
}

/** Returns what `next` has and `shown` has not. */
export function news(shown: string, next: string, format: Format): string {
  if (format === 'json' || format === 'yaml') {
    if (shown === next) return '';
    return format === 'yaml' ? `---\n${next}` : next;
  }
  const before = new Set(shown.split('\n'));
  const lines = next.split('\n').filter((line) => !before.has(line));
  return lines.length === 0 ? '' : `${lines.join('\n')}\n`;
}

async function intervalOf(args: Args): Promise<number> {
  const { parseDuration } = await import('../../config/units.ts');
  const text = textOf(args, 'interval') ?? '2s';
  const ms = parseDuration(text);
  if (ms === undefined || ms < 100) {
    throw usageError(`--interval takes a time of at least 100ms, like 2s, not ${text}`);
  }
  return ms;
}
