import assert from 'node:assert/strict';
import { loadCampaignView } from '../../agents/automate/campaigns/view.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildSlotId, computeDigest } from '../../protocols/ids.ts';
import type { GenerationState } from '../../protocols/records/agent-records.ts';
import type { MeshRecord } from '../../protocols/records/record.ts';
import { buildCronEventId, buildCronSubject } from '../../protocols/work/cron.ts';
import type { Brief, ProposalNote } from '../../protocols/work/proposal.ts';
import type { Result } from '../../protocols/work/result.ts';
import { buildRepositoryEvent } from '../../roles/orchestrator/schedules/repository-event.ts';
import { loadEventHistory } from '../../roles/replica/queries/event-histories.ts';
import {
  actionRecord,
  approvalRecord,
  codeGenerationRecord,
  conversationRecord,
  usageRecord,
} from '../fakes/agent-records.ts';
import { distributionRecord, doneRecord, eventRecord, resultOf, settledRecord } from '../fakes/records.ts';
import { startedNode } from '../fakes/replica-node.ts';

const GENERAL = 'upgrade';
const DEVELOPER = 'developer-general';

export function proposalOf(repository: string, fields: Partial<ProposalNote> = {}): ProposalNote {
  const url = `https://forge.test/${repository}/issues/1`;
  return {
    output: 'pull-request',
    outcome: 'opened',
    subject: `${repository}#1`,
    url,
    textHash: computeDigest([repository], 64),
    ...fields,
  };
}

/** A replica in whose log a test writes the records of campaigns. */
export async function startCampaignScene(caveat?: string) {
  const node = await startedNode('ingest');
  let count = 0;

  async function write(...all: readonly MeshRecord[]): Promise<void> {
    await node.runtime.advance(1);
    await Promise.all(all.map((record) => node.replica.append({ ...record, at: node.runtime.wall() })));
  }

  async function receive(
    fields: Partial<MeshEvent>,
    general?: string,
    decision: Parameters<typeof distributionRecord>[2] = {},
  ) {
    const record = eventRecord(++count, {}, fields);
    const { id: eventId, subject } = record.event;
    const slot = buildSlotId(general ?? GENERAL);
    const candidates = distributionRecord(1, [node.peer]).slots[0]?.candidates ?? [];
    const slots = general === undefined ? [] : [{ slot, general, candidates }];
    await write(record, distributionRecord(count, [], { eventId, subject, slots, ...decision }));
    if (general === undefined) await write(settledRecord(1, { eventId }));
    return { eventId, slot };
  }
  type TaskRef = Awaited<ReturnType<typeof receive>>;

  function answer(task: TaskRef, fields: Partial<Result> = {}, summary = 'Already on Node 24.'): Promise<void> {
    const result: Result = { ...resultOf(summary), engine: 'model', ...fields };
    return write(doneRecord(1, { ...task, result }), settledRecord(1, { eventId: task.eventId }));
  }

  function announce(
    task: TaskRef,
    { subject, textHash }: ProposalNote,
    brief: Partial<Brief> = {},
    isClosed = false,
  ): Promise<void> {
    const analysis = { brief: { general: GENERAL, digest: 'd', textHash, base: 'main', ...brief } };
    const issue = { conversationId: subject, issueNumber: 1, repoFullName: subject.slice(0, -2) };
    return write(
      conversationRecord(1, {
        ...task,
        ...issue,
        textHash,
        analysis,
        status: isClosed ? 'in_development' : 'ready_for_dev',
      }),
    );
  }

  async function propose(task: TaskRef, proposal: ProposalNote, fields: Partial<Result> = {}): Promise<void> {
    await announce(task, proposal);
    await answer(task, { proposal, ...fields }, 'Uses Node 18.');
  }

  async function build({ subject, textHash }: ProposalNote): Promise<TaskRef> {
    await write(approvalRecord(1, { subject, textHash }));
    return receive({ subject, kind: 'issue_updated' }, DEVELOPER, { development: { textHash } });
  }

  /** @param outcome of the last test run */
  async function endBuild(
    task: TaskRef,
    { subject, textHash }: ProposalNote,
    outcome?: string,
    status: GenerationState = 'pr_created',
    isPartial?: true,
  ) {
    const about = { ...task, conversationId: subject };
    await write(
      usageRecord(1, task),
      actionRecord(++count, { ...about, actionType: 'tried', payload: { outcome, ...(isPartial && { isPartial }) } }),
    );
    if (outcome === 'failed')
      return answer(task, { incomplete: { state: 'not-done', cause: 'failures' } }, 'No pull request.');
    await write(codeGenerationRecord(count, { ...about, textHash, status, prNumber: 2 }));
    return answer(task, isPartial && { incomplete: { state: 'partial', cause: 'protected' } });
  }

  async function start(...repositories: string[]) {
    const campaign = { general: GENERAL, title: 'Upgrade', repositories, caveat };
    const id = buildCronEventId(`${GENERAL}.md`, ++count * 60_000);
    const about = { id, subject: buildCronSubject(`${GENERAL}.md`), type: 'dev.mindmesh.campaign', repository: '' };
    const { event } = eventRecord(1, {}, { ...about, kind: 'other', data: { campaign } });
    await receive(event);
    const reach = (name: string, rule?: string) =>
      receive(buildRepositoryEvent(event, campaign, name), rule ? undefined : GENERAL, rule ? { rule } : {});
    const parts = { journal: node.replica, tables: node.disk };
    const view = async (cutoff?: number) =>
      (await loadCampaignView(await loadEventHistory(id, parts), parts, cutoff)) ?? assert.fail('no campaign');
    return { id, reach, view };
  }

  return { node, write, receive, answer, announce, propose, build, endBuild, start };
}
