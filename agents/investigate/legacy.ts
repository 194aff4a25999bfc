import type { Rollout } from '../cluster/rollouts/rollout.ts';

// compat: 0.2.0. Its checkpoints have only the sentences of `kube_rollouts` and of the brief.

/** A revision with its indented lines. */
const REVISION = /^revision \d+ \(created ([^)]*)\).*(?:\n .*)*/gm;
const STEP = /^ application (?:commit|version) was (\S+), is (\S+)/gm;
const NEW_CODE = /^ (?:application commit|spec\.\S+\.image) was /m;

/** Reads the result of `kube_rollouts`, newest first. */
export function parseRollouts(text: string): Rollout[] | undefined {
  const revisions = [...text.matchAll(REVISION)].map(([lines, created = '']) => ({ lines, at: Date.parse(created) }));
  if (revisions.length === 0) return undefined;
  const newest = revisions.findIndex(({ lines }) => NEW_CODE.test(lines));
  return revisions.flatMap(({ lines, at }, index) => {
    if (!NEW_CODE.test(lines)) return [];
    const steps = [...lines.matchAll(STEP)].map(([, was = '', is = '']) => ({ was, is }));
    // A revision that is used again keeps its creation time.
    const isNew = at >= (revisions[index + 1]?.at ?? 0);
    return [{ steps, isNewest: index === newest, ...(isNew && { at }) }];
  });
}

/** Reads what the brief says about the forge's last deployment before the alert. */
export function parseDeployment(text: string): Rollout[] {
  const [, is, was] = / at ([0-9a-f]{7,})\b.*, replacing ([0-9a-f]{7,})\.$/.exec(text) ?? [];
  return is && was ? [{ steps: [{ was, is }], isNewest: true }] : [];
}
