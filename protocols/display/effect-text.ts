import type { EffectView } from '../api/operator.ts';

type Phrase = readonly [planned: string, done: string, object: string];

/** By effect kind. The object is followed by the target. */
const PHRASES: Readonly<Record<string, Phrase>> = {
  branch: ['push', 'pushed', 'to'],
  'check-run': ['report', 'reported', 'a check on'],
  comment: ['comment', 'commented', 'on'],
  description: ['update', 'updated', 'the description of'],
  dismissal: ['dismiss', 'dismissed', 'a review on'],
  issue: ['open', 'opened', 'an issue in'],
  label: ['update', 'updated', 'the labels of'],
  merge: ['merge', 'merged', 'pull request'],
  notice: ['post', 'posted', 'a Discord message to'],
  'pull-request': ['open', 'opened', 'a pull request from'],
  reaction: ['react', 'reacted', 'to'],
  'ready-for-review': ['remove', 'removed', 'the draft status of'],
  'remark-note': ['update', 'updated', 'a finding on'],
  reply: ['reply', 'replied', 'to'],
  'resolved-thread': ['resolve', 'resolved', 'a finding on'],
  review: ['post', 'posted', 'a review on'],
  'slack-notice': ['post', 'posted', 'a Slack message to'],
  status: ['set', 'set', 'a status on'],
  'sub-issue': ['add', 'added', 'a sub-issue to'],
};
const ISSUE_UPDATE: Phrase = ['update', 'updated', 'issue'];

/** `reacted to comment 13 in acme/app`, or `react to …` until the effect is confirmed. */
export function describeEffect({ kind, target, ref }: Pick<EffectView, 'kind' | 'target' | 'ref'>): string {
  const phrase = kind === 'issue' && target.number !== undefined ? ISSUE_UPDATE : PHRASES[kind];
  // A newer node may report a kind that this version does not know.
  if (phrase === undefined) return `${kind} on ${formatEffectTarget(target)}`;
  const [planned, done, object] = phrase;
  return `${ref === undefined ? planned : done} ${object} ${formatEffectTarget(target)}${ref?.title ? ` (${ref.title})` : ''}`;
}

function formatEffectTarget(target: EffectView['target']): string {
  const { repository, number, comment, sha, branch, head, base, channel } = target;
  if (channel !== undefined) return `channel ${channel}`;
  if (repository === undefined) return Object.values(target).join(' ');
  const place = number === undefined ? String(repository) : `${repository}#${number}`;
  if (comment !== undefined) return `comment ${comment} in ${place}`;
  if (sha !== undefined) return `commit ${String(sha).slice(0, 7)} of ${place}`;
  if (branch !== undefined) return `branch ${branch} of ${place}`;
  return head === undefined ? place : `${head} into ${base} in ${place}`;
}
