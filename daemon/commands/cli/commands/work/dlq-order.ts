import { explainEventOrSubject } from '#protocols/api/explain-any.ts';
import { resolveGeneralName } from '#protocols/generals.ts';
import { getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { sendDecision } from '../decide.ts';
import { parseDeadLetterSelection, parseSlotRef } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';
import { changeRendering, changesRendering } from './dlq-view.ts';

const PAST_TENSE = { retry: 'retried', drop: 'dropped' } as const;

/** `dlq retry` and `dlq drop`, for one event or for a selection. `dlq retry` also takes a pull request. */
export function createDlqHandler(order: keyof typeof PAST_TENSE): CommandHandler {
  const one = createViewHandler(
    (client, args, terminal) =>
      sendDecision((fields) => client[order]({ ...parseSlotRef(args), ...fields }), args, terminal),
    changeRendering(PAST_TENSE[order]),
  );
  const review = createViewHandler((client, args) => {
    const { id: subject, slot } = parseSlotRef(args);
    const general = slot?.split('@')[0];
    return client.retryReview({ subject, ...(general && { general: resolveGeneralName(general) }) });
  }, changesRendering(PAST_TENSE.retry));
  const many = createViewHandler(
    (client, args, terminal) =>
      sendDecision(
        (fields) => client[`${order}All`]({ ...parseDeadLetterSelection(args), ...fields }),
        args,
        terminal,
        null,
      ),
    changesRendering(PAST_TENSE[order]),
  );
  return async (args, ...rest) => {
    const isMany = isOn(args, 'all') || Object.keys(parseDeadLetterSelection(args)).length > 0;
    if (isMany === (getString(args, 'event') !== undefined)) {
      throw usageError(`dlq ${order} requires either EVENT, or one of --cause, --general or --all`);
    }
    if (isMany) return many(args, ...rest);
    if (order === 'drop') return one(args, ...rest);
    return explainEventOrSubject(
      parseSlotRef(args).id,
      () => one(args, ...rest),
      () => review(args, ...rest),
    );
  };
}
