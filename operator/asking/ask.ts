import { type AskRequest, type AskResult, DEFAULT_ASKED_GENERAL } from '#protocols/api/ask.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { createRootEvent } from '#protocols/events/root-event.ts';
import type { EventId } from '#protocols/ids.ts';
import { OPERATOR_QUESTION_TYPE } from '#protocols/node-tools.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { timestamp } from '#protocols/time.ts';
import { buildQuestionId, type QuestionThread, type Quote } from '#protocols/work/question.ts';
import { describeAbsence, resolveAddress } from '#roles/policy/asking/addressing.ts';
import { type Addressee, canRouteQuestions, formatAddressee, listAddressees } from '#roles/policy/asking/directory.ts';
import { INTERACTIVE_PRIORITY } from '#roles/policy/priority.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { type DirectoryParts, loadDirectoryFacts } from '#roles/replica/queries/questions.ts';

export interface AskParts extends DirectoryParts {
  readonly journal: Journal;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
}

export interface QuestionContext {
  /** Makes the id of the event. */
  readonly unique: string;
  readonly earlier?: readonly Quote[];
  readonly thread?: QuestionThread;
  readonly notAsked?: readonly string[];
  /** The alert whose incident the question is a part of. */
  readonly about?: EventId;
}

/**
 * Records an operator's question for the generals that can take it now.
 * @throws MeshError `nobody-to-ask`
 */
export async function ask(
  request: AskRequest,
  self: NodeCard,
  parts: AskParts,
  context: QuestionContext = { unique: parts.runtime.ulid() },
): Promise<AskResult> {
  const { journal, runtime } = parts;
  if (!takesQuestions(self)) {
    const fix = 'Send the question to a node with the role orchestrator or aggregator.';
    throw new MeshError('nobody-to-ask', { problem: `${self.name} only runs generals` }, { fix });
  }
  const facts = await loadDirectoryFacts(self.org, parts);
  if (!canRouteQuestions(facts)) {
    const fix = 'Start an orchestrator, or upgrade one. Run `mindmesh peers` to list the nodes.';
    throw new MeshError('nobody-to-ask', { problem: 'no live orchestrator supports questions' }, { fix });
  }
  const { asked, absent } = resolveRequest(request, self, listAddressees(facts));
  const at = timestamp(runtime);
  const notAsked = absent.map(describeAbsence);
  const event = createQuestionEvent(request, asked, { org: self.org, at, notAsked, ...context });
  await journal.append({ type: 'event', at, event });
  return { eventId: event.id, asked: asked.map(formatAddressee), notAsked };
}

/** @throws MeshError `nobody-to-ask` */
export function resolveRequest(
  { general, clusters = [], partner }: AskRequest,
  self: NodeCard,
  all: readonly Addressee[],
) {
  const asker = { general: DEFAULT_ASKED_GENERAL, cluster: self.cluster, isGeneral: false };
  const resolved = (clusters.length === 0 ? [undefined] : clusters).map((cluster) => {
    const resolution = resolveAddress({ general, cluster, partner }, asker, all);
    if ('problem' in resolution) throw new MeshError('nobody-to-ask', resolution);
    return resolution;
  });
  return {
    asked: [...new Set(resolved.flatMap(({ asked }) => asked))],
    absent: [...new Set(resolved.flatMap(({ absent }) => absent))],
  };
}

export function createQuestionEvent(
  { question, by = 'operator' }: AskRequest,
  asked: readonly Addressee[],
  {
    org,
    at,
    unique,
    earlier = [],
    notAsked = [],
    thread,
    about,
  }: QuestionContext & { readonly org: string; readonly at: number },
): MeshEvent {
  const id = buildQuestionId(unique);
  const generals = [...new Set(asked.map(({ general }) => general))];
  const clusters = asked.flatMap(({ cluster }) => cluster ?? []);
  const strategy = clusters.length > 1 ? 'broadcast' : 'load_balanced';
  const event = createRootEvent({
    id,
    source: `urn:mindmesh:org:${org}`,
    type: OPERATOR_QUESTION_TYPE,
    subject: id,
    time: new Date(at).toISOString(),
    kind: 'question',
    org,
    repository: '',
    actor: by,
    actortype: 'user',
    authorassociation: 'OWNER',
    data: {
      question: {
        text: question,
        ...(earlier.length > 0 && { earlier: [...earlier] }),
        ...(notAsked.length > 0 && { notAsked: [...notAsked] }),
        ...(thread && { thread }),
      },
      asked: { generals, ...(clusters.length > 0 && { clusters }), strategy, priority: INTERACTIVE_PRIORITY },
    },
  });
  return { ...event, correlationid: about ?? id };
}

/** Where credentials are required, the events of a node that only runs generals do not count (T2). */
export function takesQuestions({ roles }: Pick<NodeCard, 'roles'>): boolean {
  return roles.some((role) => role !== 'general');
}
