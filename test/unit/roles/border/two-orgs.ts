import type { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import type { SharedEvent } from '../../../../protocols/orgs/border.ts';
import { borrowedName } from '../../../../protocols/orgs/lent-work.ts';
import { APPROVAL_GENERAL } from '../../../../protocols/reserved-names.ts';
import { createApprovalWorkflow } from '../../../../roles/border/approval-workflow.ts';
import { BorderHandler } from '../../../../roles/border/border-handler.ts';
import { createBorrowingWorkflow } from '../../../../roles/border/borrowing.ts';
import { PartnerApprovals } from '../../../../roles/border/partner-approvals.ts';
import { Quotas } from '../../../../roles/border/quotas.ts';
import { withdrawCancelled } from '../../../../roles/border/withdrawing.ts';
import { requireApproval } from '../../../../roles/general/workflow/ask-approval.ts';
import { toAgentHandler } from '../../../../roles/general/workflow/runner.ts';
import type { ChangeLoader } from '../../../../roles/ports/forge/shareable-change.ts';
import type { Credentials } from '../../../../roles/ports/orgs/credentials.ts';
import type { AcceptDecision, OrgPolicy, OrgQuota } from '../../../../roles/ports/orgs/org-policy.ts';
import { LentTexts } from '../../../../roles/replica/queries/lent-texts.ts';
import { getRow } from '../../../../roles/replica/tables/rows.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { FakeBorders, fakeCredentials } from '../../../fakes/fake-border.ts';
import { type BootOptions, bootGeneral, OWNER, offerOf, recordsOn, SECURITY } from '../../../fakes/general-node.ts';
import { aloneWith, MemoryBlobs } from '../../../fakes/memory-blobs.ts';
import { distributionRecord } from '../../../fakes/records.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { drawBytes, nextUuid } from '../../../support/seeded-data.ts';

export const BORROWED = borrowedName(SECURITY, 'globex');

export function sharedOf({ kind, type, subject, time, data }: MeshEvent): SharedEvent {
  const { run: _run, asked: _asked, lentTo: _lentTo, repositoryId: _id, knownAs: _name, ...rest } = data;
  return { kind, type, subject, time, data: rest };
}

export interface Rules {
  /** What `acme` shares. Default: everything. */
  share?: OrgPolicy['share'];
  /** What `globex` accepts. Default: everything, without an approval. */
  accept?: AcceptDecision;
  quota?: OrgQuota;
  keepDays?: number;
  /** What a coding agent of `globex` made. */
  patch?: string;
  loadChange?: ChangeLoader;
  /** What the model of `globex` throws. */
  refusal?: MeshError;
}

/** `acme` borrows the security general of `globex`. Both are real generals with real logs, without an orchestrator. */
export async function twoOrgs(rules: Rules = {}) {
  const borders = new FakeBorders();
  const globex = await lender(borders, rules);
  const acme = await borrower(borders, rules, {});
  return { borders, globex, acme, rules };
}

export async function borrower(
  borders: FakeBorders,
  rules: Rules,
  boot: Pick<BootOptions, 'disk' | 'clock'>,
  credentials?: Credentials,
) {
  const card = cardOf('acme-1', { offers: [BORROWED] });
  const border = borders.of('acme', card.peer);
  const blobs = aloneWith(new MemoryBlobs());
  const share: OrgPolicy['share'] = (org, general, event) =>
    rules.share?.(org, general, event) ?? { allowed: true, rule: 'pulls', event: sharedOf(event) };
  const node = await bootGeneral({
    ...boot,
    card,
    borrowed: (logs) => {
      const undecided = new PartnerApprovals({ ...logs, border });
      withdrawCancelled({ ...logs, border, orgOf: () => 'globex', signal: new AbortController().signal });
      const parts = { ...logs, border, undecided, blobs, policy: { share }, redact: maskSecrets };
      const workflow = createBorrowingWorkflow(
        { self: 'acme', org: 'globex', general: SECURITY },
        {
          ...parts,
          loadChange: rules.loadChange,
          credentials: credentials ?? fakeCredentials('acme', card.peer),
        },
      );
      return { handlerOf: () => toAgentHandler(workflow), isDecided: (task) => undecided.isDecided(task) };
    },
  });
  return { ...node, blobs };
}

async function lender(borders: FakeBorders, rules: Rules) {
  const card = cardOf('globex-1', { org: 'globex', offers: [SECURITY, APPROVAL_GENERAL] });
  const model = new ScriptedModel(rules.refusal ?? ANSWER);
  const store = async (event: MeshEvent) => {
    if (getRow(node.disk, 'ids', event.id) !== undefined) return;
    const [general = ''] = event.data.asked?.generals ?? [];
    const slot = buildSlotId(general);
    const { id: eventId, subject } = event;
    await node.replica.append({ type: 'event', at: Math.round(node.runtime.wall()), event });
    const slots = [{ slot, general, candidates: [{ peer: card.peer, cluster: 'x', score: 1, rank: 0, reason: '' }] }];
    await node.replica.append(distributionRecord(1, [], { eventId, subject, slots }));
    await node.general.offer(OWNER, offerOf({ event, eventId, subject, general, slot }));
  };
  const keys = new MemoryBlobs();
  const blobs = aloneWith(keys);
  const node = await bootGeneral({
    card,
    model,
    blobs,
    templates: { render: (name, facts) => `${name} ${JSON.stringify(facts)}` },
    borrowed: (logs) => {
      const approval = createApprovalWorkflow({
        store,
        isAccepted: () => rules.accept?.allowed !== false,
        ask: (question, context: Parameters<typeof requireApproval>[1]) => requireApproval(question, context, logs),
      });
      return {
        handlerOf: (general) => (general === APPROVAL_GENERAL ? toAgentHandler(approval) : undefined),
        isDecided: () => true,
      };
    },
  });
  await node.general.start();
  const { replica: journal, disk: tables, runtime } = node;
  const policy = {
    accept: () => rules.accept ?? { allowed: true as const, rule: 'from-acme', needsApproval: false },
    isAccepted: (_org: string, general: string) => general === SECURITY,
    orgs: () => [{ name: 'acme', keys: [], addresses: [], ...(rules.keepDays && { keepDays: rules.keepDays }) }],
    quotaOf: () => rules.quota ?? {},
  };
  const quotas = new Quotas({ policy, journal, tables, runtime });
  await quotas.start();
  const answering = new BorderHandler(
    { org: 'globex', peer: card.peer },
    {
      policy,
      quotas,
      journal,
      tables,
      runtime,
      store,
      loadPatch: async () => rules.patch,
      credentials: fakeCredentials('globex', card.peer),
      texts: new LentTexts({ blobs, tables, runtime }),
      newKey: () => drawBytes(nextUuid(), 32),
      generals: () => [SECURITY, APPROVAL_GENERAL].map((name) => ({ name, cluster: 'x', capacity: 10, load: 0 })),
    },
  );
  borders.of('globex', card.peer).serve((from, request, signal) => answering.answer(from, request, signal));
  return { ...node, model, keys, quotas };
}

export function eventToShare(number = 1): MeshEvent {
  return pullRequestEvent({}, { id: `github:event-${number}` as MeshEvent['id'] });
}

export function borrowingOffer(event = eventToShare()) {
  return offerOf({ event, eventId: event.id, subject: event.subject, general: BORROWED, slot: buildSlotId(BORROWED) });
}

export async function recordsOf(node: Pick<Awaited<ReturnType<typeof bootGeneral>>, 'disk'>, type: string) {
  return (await recordsOn(node.disk)).filter((record) => record.type === type);
}
