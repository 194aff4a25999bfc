import * as z from 'zod';

/** A rollout that replaced code. `steps`: the commits or versions of its containers, as far as they are known. */
export const RolloutSchema = z.object({
  steps: z.array(z.object({ was: z.string(), is: z.string() })),
  /** No later rollout replaced code. A restart does not count. */
  isNewest: z.boolean(),
  /** Absent if it is unknown. */
  at: z.number().optional(),
});
export type Rollout = z.infer<typeof RolloutSchema>;

/** A revision with its indented lines. */
const REVISION = /^revision \d+ \(created ([^)]*)\).*(?:\n .*)*/gm;
const STEP = /^ application (?:commit|version) was (\S+), is (\S+)/gm;
const NEW_CODE = /^ (?:application commit|spec\.\S+\.image) was /m;

/** Without a name, `kube_rollouts` only surveys workloads, which examines none of them. */
export function isOfOneWorkload(text: string): boolean {
  return text.search(REVISION) >= 0;
}

/** Reads the result of `kube_rollouts`, newest first. */
export function parseRollouts(text: string): Rollout[] {
  const revisions = [...text.matchAll(REVISION)].map(([lines, created = '']) => ({ lines, at: Date.parse(created) }));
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
