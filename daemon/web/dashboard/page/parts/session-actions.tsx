import { describeOrderEffect } from '#protocols/display/order-text.ts';
import type { SessionAction } from '#protocols/work/session-action.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from './action-button.tsx';
import { CodeText } from './fix.tsx';

interface SessionActionsProps {
  readonly id: string;
  readonly slot: string;
  readonly actions?: readonly SessionAction[];
  /** A coding agent works for the session. */
  readonly hasRun: boolean;
}

/** The orders that the node reports as working for a task, and why its agent takes no messages. */
export function SessionActions({ id, slot, actions = [], hasRun }: SessionActionsProps) {
  if (actions.length === 0) return null;
  const works = (order: SessionAction['order']) => actions.some((each) => each.order === order && !each.refusal);
  const send = (order: SessionAction['order'], text?: string) =>
    runAction('orderSession', { id, slot, order, text }, `${slot}: ${describeOrderEffect(order, hasRun)}.`);
  const noMessages = actions.find(({ order }) => order === 'steer')?.refusal;
  return (
    <>
      <div class="acts">
        {works('steer') && (
          <ActionButton asks="Message to the agent" run={(text) => send('steer', text)}>
            Steer
          </ActionButton>
        )}
        {works('pause') && <ActionButton run={() => send('pause')}>{hasRun ? 'Suspend' : 'Pause'}</ActionButton>}
        {works('resume') && (
          <ActionButton isMain run={() => send('resume')}>
            Resume
          </ActionButton>
        )}
        {works('cancel') && (
          <ActionButton
            confirm="A cancelled task cannot be resumed. Anything it has already published or pushed is kept."
            run={() => send('cancel')}
          >
            Cancel
          </ActionButton>
        )}
      </div>
      {noMessages && (
        <p class="quiet">
          <CodeText>{`It cannot be steered: ${noMessages.problem}. ${noMessages.fix}`}</CodeText>
        </p>
      )}
    </>
  );
}
