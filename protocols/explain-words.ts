import type { ExplainView } from './api/operator.ts';

/** Says why an event goes to no general. */
export function nobodyBecause({ reviewedFor = [], isCommandIgnored }: ExplainView): string {
  if (reviewedFor.length > 0) return 'the same commit is already reviewed for another event';
  return isCommandIgnored
    ? 'its command is ignored: the author has no permission to request reviews, or is the mesh’s own account'
    : 'the matching rule lists no generals';
}

/** The trust of the actor, for people. An operator's approval has no account at the forge, and so counts as a stranger's. */
export function shownTrust({ type, trust }: Pick<ExplainView, 'type' | 'trust'>): string | undefined {
  return type === 'dev.mindmesh.approval' ? 'operator' : trust;
}
