import { MINUTE_MS } from '#protocols/time.ts';
import { formatTime } from '../../../context/tools/node-tool.ts';
import { type Draft, formatSubject } from '../draft.ts';
import { listReferences } from '../references.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';
import { readCreation } from '../workloads.ts';

export const REJECTED_LOGIN =
  /authenticat|authori[sz]|\b40[13]\b|password|credential|token|certificate|signature|api.?key/i;
/** The other side of a call may restart this long before its callers are rejected, or a moment after. */
const [BEFORE_MS, AFTER_MS] = [5 * MINUTE_MS, 10_000];

export function listSecrets({ template }: ExaminedWorkload): string[] {
  const references = listReferences(template.spec).filter(({ kind }) => kind === 'Secret');
  return [...new Set(references.map(({ name }) => name))];
}

/**
 * Secrets are never read, but a rotation shows in the ages of their users: logins fail from the moment at which one
 * side of a call restarts with the new value, while the other keeps the old.
 */
export function checkSecrets(scene: Scene): Draft[] {
  return scene.workloads.flatMap((workload) => {
    const { trouble, pods, errors, calls, namespace } = workload;
    if (!trouble?.isSerious || !trouble.isStartKnown || !errors.some((line) => REJECTED_LOGIN.test(line))) return [];
    const started = readCreation(pods.at(-1));
    const isRestarted = (each: ExaminedWorkload) => {
      const time = readCreation(each.pods.at(-1));
      return time > started + MINUTE_MS && time > trouble.since - BEFORE_MS && time < trouble.since + AFTER_MS;
    };
    const called = calls.flatMap(({ service }) => scene.listBehind(service));
    return called
      .filter((each) => each.namespace === namespace && isRestarted(each))
      .flatMap((other): Draft | [] => {
        const secret = listSecrets(workload).find((name) => listSecrets(other).includes(name));
        if (secret === undefined) return [];
        return {
          subject: workload,
          isStrong: true,
          layer: 'routing',
          state: `may have an old value of the Secret ${secret}: ${formatSubject(other)}, which shares it, has restarted and rejects it`,
          evidence: [
            `its Pod is from ${formatTime(started)}, and that of ${other.name} from ${formatTime(readCreation(other.pods.at(-1)))}`,
          ],
          affects: [other],
        };
      });
  });
}
