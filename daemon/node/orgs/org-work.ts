import { randomBytes } from 'node:crypto';
import { skipRedundantReviews } from '#agents/review/routing/redundant-review.ts';
import { loadLentRunEnd } from '#agents/runs/queries/lent-run-end.ts';
import { ignoreError } from '#lib/ignore-error.ts';
import type { PartnerQuotas } from '#operator/health/concerns/concern.ts';
import { hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { OfferedGeneral } from '#protocols/presence.ts';
import { APPROVAL_GENERAL } from '#protocols/reserved-names.ts';
import { createApprovalWorkflow } from '#roles/border/approval-workflow.ts';
import { BorderHandler } from '#roles/border/border-handler.ts';
import { createBorrowingWorkflow } from '#roles/border/borrowing.ts';
import { type LendableGeneral, LendableGenerals } from '#roles/border/lendable-generals.ts';
import type { LentCodes } from '#roles/border/lent-codes.ts';
import type { OfferCounter } from '#roles/border/offer-counter.ts';
import { summarizeOwnGenerals } from '#roles/border/own-generals.ts';
import { PartnerApprovals } from '#roles/border/partner-approvals.ts';
import { QuotaPauses } from '#roles/border/quota-pauses.ts';
import { Quotas } from '#roles/border/quotas.ts';
import { RejectedOffers } from '#roles/border/rejected-offers.ts';
import type { ReviewNoteParts } from '#roles/border/review-note.ts';
import { grantSharedCode, type SharedCodeParts } from '#roles/border/shared-code.ts';
import { withdrawCancelled } from '#roles/border/withdrawing.ts';
import { type BorrowedGenerals, General } from '#roles/general/general.ts';
import { replaceOffers } from '#roles/general/offers/card-offers.ts';
import { requireApproval } from '#roles/general/workflow/ask-approval.ts';
import { type AgentHandler, toAgentHandler } from '#roles/general/workflow/runner.ts';
import type { Orchestrator } from '#roles/orchestrator/orchestrator.ts';
import { canAccept } from '#roles/policy/pressure.ts';
import type { ChangeLoader } from '#roles/ports/forge/shareable-change.ts';
import type { Border, Rejections } from '#roles/ports/orgs/border.ts';
import type { Credentials } from '#roles/ports/orgs/credentials.ts';
import type { OrgPolicy } from '#roles/ports/orgs/org-policy.ts';
import type { Meter } from '#roles/ports/runtime.ts';
import type { Blobs } from '#roles/ports/store/blobs.ts';
import { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import type { Core } from '../core.ts';

export interface OrgWorkParts extends ReviewNoteParts {
  readonly policy: OrgPolicy;
  readonly credentials: Credentials;
  readonly border: Border & { start(): Promise<void>; stop(): Promise<void> };
  readonly counter: OfferCounter;
  readonly codes: LentCodes;
  /** Returns the URL of a repository and a read-only token for it. */
  readonly repository: SharedCodeParts['access'];
  /** Absent: no diff is shared. */
  readonly loadChange?: ChangeLoader;
  readonly orchestrator: Pick<Orchestrator, 'distribute'>;
  /** This node's generals. Absent if the node only forwards work. */
  readonly general?: General;
}

export interface OrgWork extends BorrowedGenerals {
  /** Returns the tasks of a partner that this node has recently rejected. */
  rejectionsOf(org: string): Rejections | undefined;
  quotasOf(org: string): PartnerQuotas;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/** Time for the other org to get a token from GitHub. */
const CODE_REQUEST_TIMEOUT_MS = 10_000;

const APPROVAL_OFFER: OfferedGeneral = {
  name: APPROVAL_GENERAL,
  specialisations: ['approvals'],
  concurrency: 10,
  capacity: 1_000,
};

/** The components of a node that cross-org work needs. */
export interface OrgWorkCore
  extends Pick<Core, 'card' | 'replica' | 'runtime' | 'dispatcher' | 'announcer' | 'late' | 'redact'> {
  readonly store: Pick<Core['store'], 'tables'>;
  readonly pressure: Pick<Core['pressure'], 'now'>;
  readonly roster: Pick<Core['roster'], 'members'>;
  readonly metrics: Meter;
  readonly isReady?: () => boolean;
  /** Stores the keys that encrypt texts of other orgs. If absent, those texts are ordinary records. */
  readonly blobs?: Blobs;
}

/** Composes cross-org work: borrowing generals from partners, and lending generals to them. */
export function composeOrgWork(core: OrgWorkCore, parts: OrgWorkParts): OrgWork {
  const { card, replica: journal, store, runtime } = core;
  const { policy, border } = parts;
  const logs = { journal, tables: store.tables, runtime };
  const undecided = new PartnerApprovals({ border, runtime });
  const handlers = new Map<string, AgentHandler>();
  // Keeps the generals of removed partners, whose tasks must still be cancelled there.
  const orgs = new Map<string, string>();
  const pauses: QuotaPauses = new QuotaPauses({
    runtime,
    changed: (org) => {
      lendable.refresh(org);
      general.offersChanged();
    },
  });
  const borrowed: BorrowedGenerals = {
    handlerOf: (name) => handlers.get(name),
    isDecided: (task) => undecided.isDecided(task),
    pauseOf: (name) => pauses.pauseOf(orgs.get(name) ?? ''),
  };
  const general = parts.general ?? createForwardingGeneral(core, borrowed);
  const shutdown = new AbortController();
  withdrawCancelled({ ...logs, border, orgOf: (name) => orgs.get(name), signal: shutdown.signal });
  const storeEvent = createEventStorer(parts.orchestrator);
  const rejected = new RejectedOffers({ policy, runtime });
  const quotas = servePartners(core, { ...parts, rejected }, storeEvent);

  const approval = createApprovalWorkflow({
    store: storeEvent,
    isAccepted: (event) => {
      const { lentTo } = event.data;
      return lentTo !== undefined && policy.accept(lentTo.org, { general: lentTo.general, event }).allowed;
    },
    ask: (question, context: Parameters<typeof requireApproval>[1]) => requireApproval(question, context, logs),
  });
  const own = [...card.generals];
  let others: readonly LendableGeneral[] = [];
  let offers: readonly OfferedGeneral[] = [];
  const refreshOffers = () => {
    handlers.clear();
    handlers.set(APPROVAL_GENERAL, toAgentHandler(approval));
    for (const { org, general: name, offered } of others) {
      const workflow = createBorrowingWorkflow(
        { self: card.org, org, general: name },
        {
          ...logs,
          ...parts,
          undecided,
          pauses,
          redact: core.redact,
          blobs: core.blobs,
        },
      );
      handlers.set(offered.name, toAgentHandler(workflow));
      orgs.set(offered.name, org);
    }
    const approvals = policy.orgs().every(({ acceptsNothing }) => acceptsNothing) ? [] : [APPROVAL_OFFER];
    const next = [...approvals, ...others.map(({ offered }) => offered)];
    replaceOffers(card, offers, next);
    offers = next;
    general.offersChanged();
  };
  const changed = (lent: readonly LendableGeneral[]) => {
    // Tasks of a custom general must not go to a partner whose general gets the same name here.
    others = lent.filter(({ offered }) => own.every(({ name }) => name !== offered.name));
    refreshOffers();
  };
  const lendable: LendableGenerals = new LendableGenerals({ border, policy, runtime, pauses, changed });
  policy.onChange(refreshOffers);

  return {
    ...borrowed,
    rejectionsOf: (org) => rejected.of(org),
    quotasOf: (org) => {
      const isLending = policy.orgs().some(({ name, acceptsNothing }) => name === org && !acceptsNothing);
      return {
        lent: isLending ? { quota: quotas.stateOf(org), quotaProblem: quotas.reasonOf(org) } : {},
        borrowed: { quota: pauses.quotaAt(org), quotaProblem: pauses.pauseOf(org)?.reason },
      };
    },
    start: async () => {
      await quotas.start();
      refreshOffers();
      if (parts.general === undefined) await general.start();
      await border.start();
      lendable.start();
    },
    stop: async () => {
      shutdown.abort();
      lendable.stop();
      pauses.stop();
      undecided.stop();
      if (parts.general === undefined) await general.stop();
      await border.stop();
    },
  };
}

/** Starts serving the requests of partner orgs. */
function servePartners(
  core: OrgWorkCore,
  parts: OrgWorkParts & { readonly rejected: RejectedOffers },
  store: (event: MeshEvent) => Promise<void>,
): Quotas {
  const { card, replica: journal, runtime, roster } = core;
  const { policy, credentials, border, counter } = parts;
  const logs = { journal, tables: core.store.tables, runtime };
  const quotas = new Quotas({ ...logs, policy });
  const generals = () => summarizeOwnGenerals(roster.members(), { org: card.org, others: policy.orgs() });
  const { blobs } = core;
  const texts = blobs && new LentTexts({ ...logs, blobs });
  const codeFor = async (org: string, task: string) => {
    const reply = await grantSharedCode(org, task, { ...logs, policy, access: parts.repository });
    // The partner receives the same reason, but only this org can fix it.
    if (reply.type === 'refused')
      runtime.log.warn(
        { org, task, reason: reply.reason },
        'denied the request of a partner org for source code; its coding agent cannot clone the repository',
      );
    return reply;
  };
  const answering = new BorderHandler(
    { org: card.org, peer: card.peer },
    {
      ...logs,
      policy,
      quotas,
      credentials,
      generals,
      store,
      texts,
      ...(texts && {
        loadPatch: async (event, slot) => (await loadLentRunEnd(event, slot, { ...logs, blobs, texts }))?.patch,
      }),
      shareCode: codeFor,
      rejected: parts.rejected,
      pass: (from, offer) => counter.pass(from, offer),
      newKey: () => randomBytes(32),
      mayAccept: () => canAccept(core.pressure.now),
    },
  );
  counter.serve((from, offer) => answering.decide(from, offer));
  parts.codes.serve(({ org, task }) =>
    border.ask(org, { type: 'code', task }, AbortSignal.timeout(CODE_REQUEST_TIMEOUT_MS)),
  );
  border.serve((from, request, signal) => answering.answer(from, request, signal));
  return quotas;
}

/** The event is stored even if its owner does not decide in time. */
function createEventStorer(orchestrator: Pick<Orchestrator, 'distribute'>) {
  return async (event: MeshEvent): Promise<void> => {
    await ignoreError(orchestrator.distribute(event), (error) => hasCode(error, 'request-timeout'));
  };
}

/** Returns the general role of a node without generals of its own. */
function createForwardingGeneral(core: OrgWorkCore, borrowed: BorrowedGenerals): General {
  const { card, replica: journal, store, dispatcher, runtime, metrics: meter, announcer, late, redact } = core;
  const isReady = () => core.isReady?.() ?? true;
  const redundancy = skipRedundantReviews(card.generals, { journal, tables: store.tables });
  const general = new General(
    // No drain time: another node requests the same task from the partner.
    { self: card, generals: card.generals, drainMs: 0 },
    { journal, tables: store.tables, dispatcher, runtime, meter, redact, isReady, borrowed, redundancy },
  );
  late.offer = (from, offer) => general.offer(from, offer);
  late.load = () => general.load();
  general.onChange(() => announcer.changed());
  return general;
}
