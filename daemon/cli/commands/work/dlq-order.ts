import { getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { changeRendering, changesRendering } from '../../views/dead-letters.ts';
import { parseDeadLetterSelection, parseSlotRef } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';

const PAST_TENSE = { retry: 'retried', drop: 'dropped' } as const;

/** `dlq retry` and `dlq drop`, for one event or for a selection. */
export function createDlqHandler(order: keyof typeof PAST_TENSE): CommandHandler {
  const one = createViewHandler(
    (client, args) => client[order](parseSlotRef(args)),
    changeRendering(PAST_TENSE[order]),
  );
  const many = createViewHandler(
    (client, args) => client[`${order}All`](parseDeadLetterSelection(args)),
    changesRendering(PAST_TENSE[order]),
  );
  return async (args, ...rest) => {
    const isMany = isOn(args, 'all') || Object.keys(parseDeadLetterSelection(args)).length > 0;
    if (isMany === (getString(args, 'event') !== undefined)) {
      throw usageError(`dlq ${order} needs EVENT, or else --cause, --general or --all`);
    }
    return (isMany ? many : one)(args, ...rest);
  };
}
