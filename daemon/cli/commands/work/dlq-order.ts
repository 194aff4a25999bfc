import { isOn, textOf, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { changeRendering, changesRendering } from '../../views/dead-letters.ts';
import { selectionOf, slotOf } from '../requests.ts';
import { viewVerb } from '../view-verb.ts';

const DONE = { retry: 'retried', drop: 'dropped' } as const;

/** `dlq retry` and `dlq drop`, for one event or for a selection. */
export function orderVerb(order: keyof typeof DONE): Verb {
  const one = viewVerb((client, args) => client[order](slotOf(args)), changeRendering(DONE[order]));
  const many = viewVerb((client, args) => client[`${order}All`](selectionOf(args)), changesRendering(DONE[order]));
  return async (args, ...rest) => {
    const isMany = isOn(args, 'all') || Object.keys(selectionOf(args)).length > 0;
    if (isMany === (textOf(args, 'event') !== undefined)) {
      throw usageError(`dlq ${order} needs EVENT, or else --cause, --general or --all`);
    }
    return (isMany ? many : one)(args, ...rest);
  };
}
