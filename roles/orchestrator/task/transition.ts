import { applyRecords } from './holders.ts';
import { applyDue, applyHeartbeat } from './leases.ts';
import { applyReply, applySuperseded, startOffering } from './offers.ts';
import {
  stay,
  type TaskFact,
  type TaskState,
  type TransitionContext,
  type TransitionResult,
  toReady,
} from './state.ts';

/** Applies one fact to a task. Pure, so that tests can try every order of facts. */
export function transition(state: TaskState, fact: TaskFact, context: TransitionContext): TransitionResult {
  if (state.phase === 'ended') return stay(state);
  switch (fact.type) {
    case 'recorded':
      return applyRecords(state, fact.task, context);
    case 'go':
      return startOffering(state, fact.view, fact.patient, context);
    case 'answered':
      return applyReply(state, fact.peer, fact.answer, fact.view, context);
    case 'running':
      return applyHeartbeat(state, fact.peer, context);
    case 'blocked':
      return stay(state.phase === 'waiting' ? toReady(state) : state);
    case 'superseded':
      return applySuperseded(state, fact.by);
    case 'due':
      return applyDue(state, context);
  }
}
