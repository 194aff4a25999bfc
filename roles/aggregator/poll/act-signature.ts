import type { MeshEvent } from '../../../protocols/events/event.ts';
import { computeDigest } from '../../../protocols/ids.ts';
import { isNewHead } from '../../policy/forges/forges.ts';

/** What a webhook and a poll agree on when they report the same act. Repeats of an act have the same signature. */
export interface ActSignature {
  readonly digest: string;
  /** unique: cannot be repeated · timed: the forge records when it happened · state: a poll sees only its result. */
  readonly nature: 'unique' | 'timed' | 'state';
}

type Traits = readonly [ActSignature['nature'], ...(string | number | boolean | undefined)[]];

/** Returns undefined for events that are about neither a thread nor a finished check. */
export function computeActSignature(event: MeshEvent): ActSignature | undefined {
  const traits = listTraits(event);
  if (traits === undefined) return undefined;
  const { repositoryId = event.repository, pullRequest, issue } = event.data;
  const scope = [event.type, repositoryId, (pullRequest ?? issue)?.number];
  return { nature: traits[0], digest: computeDigest([JSON.stringify([scope, traits])], 40) };
}

function listTraits(event: MeshEvent): Traits | undefined {
  const { action, check, comment, review, pullRequest, issue, label } = event.data;
  if (check?.status === 'completed') return ['timed', check.headSha, check.name, check.conclusion];
  const thread = pullRequest ?? issue;
  if (thread === undefined) return undefined;
  if (comment !== undefined) return action === 'created' ? ['unique', comment.id] : ['timed', comment.id, comment.body];
  if (review !== undefined) return ['timed', review.id, review.author];
  if (action === 'opened') return ['unique'];
  if (isNewHead(event)) return ['state', pullRequest?.head.sha];
  return action === 'edited' ? ['state', thread.body, pullRequest?.base.ref] : ['timed', event.kind, label];
}
