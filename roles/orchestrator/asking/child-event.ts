import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { TRUST_LEVELS } from '#protocols/events/event-constants.ts';
import type { AskedRecord } from '#protocols/records/asked-record.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { getChildType } from '../../policy/allowed-tools.ts';

/** Event fields from which routing derives each trust level (T6). */
const STANDINGS: Readonly<Record<Trust, Partial<Pick<MeshEvent, 'actortype' | 'authorassociation'>>>> = {
  owner: { authorassociation: 'OWNER' },
  member: { authorassociation: 'MEMBER' },
  collaborator: { authorassociation: 'COLLABORATOR' },
  stranger: {},
  bot: { actortype: 'bot' },
};

/**
 * Returns the event of a general's question. Trust, tools, priority and repository come from the parent's event and
 * its distribution, so that a general cannot give a child more than it has itself.
 */
export function buildChildEvent(asked: AskedRecord, parent: MeshEvent, distribution: DistributionRecord): MeshEvent {
  const { child: id, slot, general, cluster, from, tokens } = asked;
  const { source, org, repository, actor, correlationid, severity } = parent;
  const { repositoryId, knownAs, defaultBranch, private: isPrivate } = parent.data;
  const trust = TRUST_LEVELS.find((each) => each === distribution.trust) ?? 'stranger';
  const priority = distribution.slots.find((each) => each.slot === slot)?.priority ?? distribution.priority;
  const deadline = Math.min(asked.deadline, distribution.deadline);
  return {
    specversion: '1.0',
    id,
    source,
    type: getChildType(parent),
    subject: id,
    time: new Date(asked.at).toISOString(),
    datacontenttype: 'application/json',
    kind: 'question',
    org,
    repository,
    actor,
    actortype: 'unknown',
    authorassociation: 'NONE',
    ...STANDINGS[trust],
    hops: parent.hops + 1,
    correlationid,
    causationid: parent.id,
    severity,
    data: {
      question: {
        text: asked.question,
        parent: { slot, cluster: from },
        deadline,
        tokens,
      },
      asked: {
        generals: [general],
        ...(cluster !== undefined && { clusters: [cluster] }),
        strategy: 'load_balanced',
        priority,
      },
      repositoryId,
      knownAs,
      defaultBranch,
      private: isPrivate,
    },
  };
}
