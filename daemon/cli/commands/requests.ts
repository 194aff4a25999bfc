import type { EventsQuery } from '../../../protocols/api/operator.ts';
import type { DeadLetterSelection } from '../../../protocols/api/work.ts';
import { KINDS } from '../../../protocols/event-words.ts';
import { generalName } from '../../../protocols/generals.ts';
import { type Args, textOf, usageError } from '../args.ts';
import type { Terminal } from '../terminal.ts';

/** Requests to the operator API, made of what stands on the command line. */

/** Returns the options and operands of these names that were given, as text: the API decodes them. */
export function given(args: Args, ...names: readonly string[]): Readonly<Record<string, string>> {
  const texts = names.flatMap((name) => {
    const text = textOf(args, name);
    return text === undefined ? [] : [[name, text] as const];
  });
  return Object.fromEntries(texts);
}

/** `review` is enough for `review-general`. */
export function generalOf(args: Args): { readonly general?: string } {
  const name = textOf(args, 'general');
  return name === undefined ? {} : { general: generalName(name) };
}

/** An event, or the end of its id, and one of its slots if that was given. */
export function slotOf(args: Args): { readonly id: string; readonly slot?: string } {
  return { id: textOf(args, 'event') ?? '', ...given(args, 'slot') };
}

export function selectionOf(args: Args): DeadLetterSelection {
  return { ...given(args, 'cause'), ...generalOf(args) };
}

export function eventsQuery(args: Args): EventsQuery {
  const kind = KINDS.find((each) => each === textOf(args, 'kind'));
  return { ...(kind && { kind }), ...given(args, 'repository', 'subject', 'state') };
}

/** Who gives an order: `--by`, else the user who calls the command. */
export function speakerOf(args: Args, { env }: Pick<Terminal, 'env'>): { readonly by?: string } {
  const by = textOf(args, 'by') ?? env.USER ?? env.LOGNAME;
  return by === undefined || by === '' ? {} : { by };
}

/** `--since 2h` as wall-clock milliseconds. @throws MeshError `usage` */
export async function sinceOf(args: Args): Promise<{ readonly since?: number }> {
  const text = textOf(args, 'since');
  if (text === undefined) return {};
  // Loaded only here, because few commands need it.
  const { parseDuration } = await import('../../config/units.ts');
  const ms = parseDuration(text);
  if (ms === undefined) throw usageError(`--since takes a time like 2h or 7d, not ${text}`);
  return { since: Math.max(0, Date.now() - ms) };
}
