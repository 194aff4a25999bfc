import { asObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { abortable } from '#lib/timeout.ts';
import { truncate } from '#lib/truncate.ts';
import type { TrialView, WithheldWrite } from '#protocols/api/trial.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { buildEventId, buildSlotId, computeDigest, type EventId } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import type { ActionRecord } from '#protocols/records/agent-records.ts';
import type { NewRecord } from '#protocols/records/record.ts';
import type { TrialControl, TrialOrder } from '#protocols/wire/trial-frames.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import { buildActionRecord } from '#roles/general/workflow/actions.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { WorkflowRunner } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { formatOutcome } from '../automate/proposals/publish.ts';
import { isNoReply, isReplying } from '../context/prompts/reply.ts';
import { createAgentHandler, type HandlerParts } from '../handlers.ts';
import { isolateParts } from './isolated-parts.ts';

const MAX_SHOWN_ARGUMENT_CHARS = 200;

/** One run of a general without effects. It records only its usage, and its actions for the audit. */
export class Trial {
  readonly #order: TrialOrder;
  readonly #manifest: Manifest;
  readonly #control: TrialControl;
  readonly #parts: HandlerParts;
  /** Usage and actions are recorded under this id, so the history of the stored event stays as it is. */
  readonly #id: EventId;
  readonly #toolCalls: TrialView['toolCalls'] = [];
  readonly #withheld: WithheldWrite[] = [];

  constructor(order: TrialOrder, manifest: Manifest, control: TrialControl, parts: HandlerParts) {
    this.#order = order;
    this.#manifest = manifest;
    this.#control = control;
    this.#parts = parts;
    this.#id = buildEventId('trial', parts.runtime.ulid());
  }

  /** @throws MeshError `not-found` if `paths` matches none of the events, or the error of the general */
  async run(events: readonly MeshEvent[]): Promise<TrialView> {
    const { matches, isChosen } = this.#order;
    for (const event of events) {
      const analysis = await this.#analyse(event, { isForced: false });
      // A general that skips a change has called no model.
      if (analysis.passed === undefined || getAnswerer(analysis).judges) return this.#toView(event, analysis, matches);
      // A campaign has no other event to try, and nothing to force.
      if (this.#order.repository !== undefined) return this.#toView(event, analysis, matches);
      this.#control.onProgress(`The general would skip ${event.subject}: ${analysis.passed}`);
      if (!isChosen) continue;
      const view = this.#toView(event, await this.#analyse(event, { isForced: true }), false);
      return {
        ...view,
        notes: [...view.notes, this.#parts.redact(`A real task would be skipped: ${analysis.passed}`)],
      };
    }
    const id = `that \`when.paths\` matches among the newest ${plural(events.length, 'event')}`;
    const fix = 'Name an event or a pull request, or try the file on a checkout with `mindmesh review --general FILE`.';
    throw new MeshError('not-found', { what: 'change', id }, { fix });
  }

  async #analyse(event: MeshEvent, { isForced }: { readonly isForced: boolean }): Promise<Analysis> {
    const { self, journal, runtime, redact } = this.#parts;
    const { file, by } = this.#order;
    const { signal, onProgress } = this.#control;
    const context = this.#createContext(event, isForced);
    const audited: Promise<unknown>[] = [];
    const audit = (record: NewRecord<ActionRecord> | undefined) => {
      if (record === undefined || signal.aborted) return;
      audited.push(journal.append({ ...record, conversationId: event.subject, actor: by }));
    };
    const payload = { file: file.name, digest: computeDigest([file.text], 12), event: event.id, node: self.name };
    audit(buildActionRecord({ type: 'trial', name: event.id, payload }, context, { at: runtime.wall(), redact }));
    const about =
      this.#order.events.length === 0
        ? event.repository || 'its schedule'
        : `${event.subject} (${event.kind}, ${event.id})`;
    onProgress(`Running ${file.name} for ${about} on ${self.name} in ${self.cluster}`);
    const onActions = (actions: readonly NewRecord<ActionRecord>[]) => {
      for (const action of actions.filter(({ actionType }) => ['tool', 'tool-refused'].includes(actionType))) {
        audit({ ...action, actionType: `trial-${action.actionType}` });
        this.#noteToolCall(action);
      }
    };
    const handler = createAgentHandler(isolateParts(this.#parts, (write) => this.#withheld.push(write)));
    try {
      const analysis = await abortable(handler(new WorkflowRunner({ runtime, redact, onActions }), context), signal);
      return isWait(analysis) ? createNoteAnalysis(`A real task would now wait (${analysis.wait}).`) : analysis;
    } finally {
      await Promise.all(audited);
    }
  }

  /**
   * With a subject of its own, the general sees no earlier answers or remarks, which it would not repeat. As for a
   * replay, settings that disable automatic reviews do not apply.
   */
  #createContext(event: MeshEvent, isForced: boolean): TaskContext {
    const { name, specialisations } = this.#manifest;
    const asked = isForced ? { generals: [name] } : {};
    return {
      general: { name, specialisations, concurrency: 1, capacity: 1 },
      event: { ...event, subject: this.#id, data: { ...event.data, asked } },
      assignment: { eventId: this.#id, slot: buildSlotId(name), attempt: 1, isRepeat: false },
      isTrial: true,
      signal: this.#control.signal,
    };
  }

  #noteToolCall({ payload }: NewRecord<ActionRecord>): void {
    const { tool, arguments: args, outcome, said } = asObject(payload);
    this.#toolCalls.push({ tool: String(tool), arguments: String(args), outcome: String(outcome) });
    const problem = said === undefined ? '' : ` ${said}`;
    this.#control.onProgress(`Called ${tool} ${truncate(String(args), MAX_SHOWN_ARGUMENT_CHARS)}${problem}`);
  }

  #toView(event: MeshEvent, analysis: Analysis, matches: boolean): TrialView {
    const { self, redact } = this.#parts;
    const { id, kind, subject } = event;
    const { answer, incomplete, model, endpoint, usage } = analysis;
    const withheld = [...this.#withheld, ...listSharedWrites(event, analysis, this.#manifest.name)];
    const view: TrialView = {
      id: this.#id,
      general: this.#manifest.name,
      node: self.name,
      cluster: self.cluster,
      event: this.#order.events.length === 0 && event.repository === '' ? undefined : { id, kind, subject },
      matches,
      toolCalls: this.#toolCalls,
      isComplete: getAnswerer(analysis).judges && incomplete === undefined,
      answer,
      withheld,
      notes: [...this.#listNotes(analysis), ...(withheld.length === 0 ? [this.#explainSilence(event, analysis)] : [])],
      model,
      endpoint,
      usage,
    };
    // The event has only ids.
    return { ...(redactJson(view, redact) as TrialView), event: view.event };
  }

  #explainSilence(event: MeshEvent, { answer, passed, review, proposal, incomplete, ...by }: Analysis): string {
    const { effects } = this.#parts;
    const { output } = this.#manifest;
    if (!getAnswerer(by).judges && passed && this.#order.repository) return `A real task would be skipped: ${passed}.`;
    if (!getAnswerer(by).judges) return 'There is nothing to post, because no model answered.';
    if (proposal !== undefined) return formatOutcome(proposal);
    if (isProposalOutput(output)) return incomplete ? 'No issue would be written.' : 'The general proposes nothing.';
    if (isNoReply(answer)) return 'The general chose not to reply.';
    if (review !== undefined)
      return `A review shows only findings of severity ${review.least} or higher, and there are none.`;
    if (effects?.serves('comment') !== true)
      return 'This node posts no comments: see effects.comments in its configuration.';
    if (isReplying(this.#manifest, event, this.#parts) || answer.findings.length > 0)
      return `The output ${output} posts nothing of this answer for a ${event.kind} event: see "Output types" in docs/generals.md.`;
    return `For this event, the output ${output} posts only findings, and the answer has none.`;
  }

  #listNotes({ incomplete, degraded, notes = [], caveats = [] }: Analysis): string[] {
    const { tools, approval } = this.#manifest;
    const problem = incomplete?.problem ?? degraded;
    return [
      incomplete && `The answer is incomplete, because ${formatCause(incomplete)}.`,
      problem && `Problem: ${problem}`,
      tools.includes('ask_general') && 'A trial does not have the tool ask_general.',
      approval.length > 0 && `A real task would wait for a person to approve: ${approval.join(', ')}.`,
      ...notes,
      ...caveats,
    ].filter((note) => typeof note === 'string');
  }
}

/** Returns what another node would publish from the result of a real task. */
function listSharedWrites(
  { subject }: MeshEvent,
  { answer, review, chat }: Analysis,
  general: string,
): WithheldWrite[] {
  if (chat !== undefined)
    return [
      { kind: 'chat', target: `the channels that select ${general}`, text: `The answer above, as "${chat.title}"` },
    ];
  const shown = review === undefined ? [] : answer.findings.filter(({ severity }) => isAtLeast(severity, review.least));
  const text = `${plural(shown.length, 'finding')}, except any that the check of findings rejects or that are already posted`;
  const findings = shown.length === 0 ? [] : [{ kind: 'review', target: subject, text }];
  return review?.advises ? [...findings, { kind: 'summary', target: subject, text: answer.summary }] : findings;
}
