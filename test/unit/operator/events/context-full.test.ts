import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PLAIN } from '../../../../daemon/commands/cli/output/paint.ts';
import { renderTask } from '../../../../daemon/commands/cli/views/task.ts';
import { MemoryLog } from '../../../../daemon/commands/review/memory-log.ts';
import { loadContextFull } from '../../../../operator/events/context-full.ts';
import { buildExplainView } from '../../../../operator/events/explain-view.ts';
import { ExplainViewSchema } from '../../../../protocols/api/operator.ts';
import { buildEventId, parseEpoch } from '../../../../protocols/ids.ts';
import { DAY_MS } from '../../../../protocols/time.ts';
import { CONTEXT_FULL } from '../../../../protocols/work/context-window.ts';
import { foldEventHistory } from '../../../../roles/replica/queries/fold-history.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { AT, candidateOf, distributionOf, EVENT_ID, eventFact, factOf, planOf } from '../../../fakes/facts.ts';

const assumed = { model: 'local/org/qwen', tokens: 32_768 };

test('operator / explain / says what a full context window meant for each task, and how to fix an assumed one', async () => {
  const plans = ['developer', 'security', 'qa'].map((name) => planOf(`${name}-general`, [candidateOf('gen', 0)]));
  const history = foldEventHistory(EVENT_ID, [eventFact(), factOf('boss', 1, distributionOf(plans))]);
  const log = new MemoryLog(peerNamed('gen'), parseEpoch('01HF7YAT00000000000000000A'), (text) => text);
  const actions = [
    { task: 0, payload: { removed: 2, toolsEnded: false } },
    { task: 0, payload: { removed: 1, toolsEnded: true } },
    { task: 1, payload: { isSplit: true, assumed } },
    { task: 2, payload: { removed: 9 }, eventId: buildEventId('github', 'another') },
    { task: 2, payload: { removed: 9 }, actionType: 'tool' },
    { task: 2, payload: 'unreadable' },
    // Actions from long before the event are not read.
    { task: 2, payload: { removed: 9 }, at: AT - DAY_MS },
  ];
  for (const [index, { task, ...fields }] of actions.entries()) {
    const { slot, general } = plans[task] ?? assert.fail('no plan');
    const by = { eventId: EVENT_ID, slot, agentType: general, actor: '', conversationId: history.event?.subject };
    await log.append({
      at: AT,
      type: 'action',
      actionId: `a${index}`,
      actionType: CONTEXT_FULL,
      ...by,
      ...fields,
    });
  }
  const contextFull = await loadContextFull(history, log);
  const { tasks } = ExplainViewSchema.parse(buildExplainView(history, { names: new Map(), offers: [], contextFull }));
  const display = { paint: PLAIN, wide: false, width: undefined, now: AT };
  const findNote = (slot: string) => {
    const task = tasks.find((each) => each.slot === slot) ?? assert.fail('no task');
    return /note (.*)/s
      .exec(renderTask(task, {}, display))?.[1]
      ?.replace(/\s+/g, ' ')
      .trim();
  };
  assert.deepEqual(
    plans.map(({ slot }) => findNote(slot)),
    [
      'The model’s context window was full: 3 earlier tool results were removed, and the model had to answer without further tool calls.',
      'The model’s context window was full: the diff was split into batches. The context window of local/org/qwen is unknown, so 32768 tokens are assumed. Add { name: "org/qwen", context: TOKENS } to model.catalog in mindmesh.yaml.',
      undefined,
    ],
  );
});
