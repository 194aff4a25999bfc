import { isHostedAt, isSameRepository } from '#agents/runs/controller/repository-grants.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { LentRunEnd } from '#protocols/records/run-records.ts';
import { type RunTask, RunTaskSchema } from '#protocols/work/run.ts';
import type { LentCode, LentCodes } from '#roles/border/lent-codes.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import type { Core } from '../core.ts';

/** Support for runs on behalf of other orgs. No record of a run holds their text or their code. */
export interface LentRuns {
  /** @throws MeshError `org-refused`, `org-unreachable`, `org-text-deleted` */
  loadTask(eventId: EventId): Promise<{ readonly task: RunTask; readonly token: string | undefined }>;
  /** Returns a token for the one repository of the task. @throws MeshError `repository-refused` */
  fetchToken(eventId: EventId, url: string): Promise<string | undefined>;
  seal(eventId: EventId, outcome: LentRunEnd): Promise<Uint8Array>;
}

export function composeLentRuns(
  {
    replica: journal,
    store: { tables },
    blobs,
    runtime,
    platform,
  }: Pick<Core, 'replica' | 'store' | 'blobs' | 'runtime' | 'platform'>,
  codes: Pick<LentCodes, 'fetchCode'>,
): LentRuns {
  const texts = new LentTexts({ blobs, tables, runtime });
  const gitUrl = platform.github.addresses.siteUrl;
  const loadEvent = async (id: EventId) => {
    const { event } = await loadEventHistory(id, { journal, tables });
    if (event === undefined) throw new MeshError('not-found', { what: 'event', id });
    return event;
  };
  /** The URL comes from another org, so it must not point an agent at a server that only this org can reach. */
  const fetchCode = async ({ data: { lentTo } }: MeshEvent): Promise<LentCode> => {
    const { org = '', task = '' } = lentTo ?? {};
    const code = await codes.fetchCode({ org, task });
    if (isHostedAt(code.url, gitUrl)) return code;
    throw new MeshError(
      'org-result-invalid',
      {
        org,
        problem: `the repository is not hosted on ${gitUrl}, which this org uses`,
      },
      {
        fix: 'Coding agents work for a partner only if both orgs use the same forge. Ask the partner to run the task itself.',
      },
    );
  };
  return {
    loadTask: async (eventId) => {
      const event = await texts.open(await loadEvent(eventId));
      const { url, token } = await fetchCode(event);
      return { task: buildTask(event, url), token };
    },
    fetchToken: async (eventId, url) => {
      const code = await fetchCode(await loadEvent(eventId));
      if (isSameRepository(code.url, url)) return code.token;
      throw new MeshError('repository-refused', { url, named: code.url });
    },
    seal: async (eventId, outcome) => texts.sealValue(await loadEvent(eventId), outcome),
  };
}

function buildTask({ data: { issue } }: MeshEvent, repositoryUrl: string): RunTask {
  const { number = 0, title = '', body = '' } = issue ?? {};
  return RunTaskSchema.parse({
    kind: 'code',
    spec: {
      taskId: Math.max(1, number),
      issue: { title, body },
      service: 'partner',
      toolConfig: 'minimal',
      repositoryUrl,
      docsRepositoryUrl: repositoryUrl,
      githubUser: 'mindmesh',
    },
  });
}
