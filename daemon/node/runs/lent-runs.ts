import { MeshError } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import type { EventId } from '../../../protocols/ids.ts';
import type { LentRunEnd } from '../../../protocols/records/run-records.ts';
import { type RunTask, RunTaskSchema } from '../../../protocols/run.ts';
import type { LentCode, LentCodes } from '../../../roles/border/lent-codes.ts';
import { loadStory } from '../../../roles/replica/queries/event-histories.ts';
import { LentTexts } from '../../../roles/replica/queries/lent-texts.ts';
import { isHostedAt, isSameRepository } from '../../../roles/runs/repository-grants.ts';
import type { Core } from '../core.ts';

/** What runs for other orgs need. Their text and their code are in no record of a run. */
export interface LentRuns {
  /** @throws MeshError `org-refused`, `org-unreachable`, `org-text-deleted` */
  taskOf(eventId: EventId): Promise<{ readonly task: RunTask; readonly token: string | undefined }>;
  /** Returns a token for the one repository of the task. @throws MeshError `repository-refused` */
  tokenFor(eventId: EventId, url: string): Promise<string | undefined>;
  seal(eventId: EventId, left: LentRunEnd): Promise<Uint8Array>;
}

export function composeLentRuns(
  {
    replica: journal,
    store: { tables },
    blobs,
    runtime,
    platform,
  }: Pick<Core, 'replica' | 'store' | 'blobs' | 'runtime' | 'platform'>,
  codes: Pick<LentCodes, 'codeOf'>,
): LentRuns {
  const texts = new LentTexts({ blobs, tables, runtime });
  const gitUrl = platform.addresses.siteUrl;
  const eventOf = async (id: EventId) => {
    const { event } = await loadStory(id, { journal, tables });
    if (event === undefined) throw new MeshError('not-found', { what: 'event', id });
    return event;
  };
  /** The address comes from another org: an agent here must not read a server that only this org can reach. */
  const codeOf = async ({ data: { lentTo } }: MeshEvent): Promise<LentCode> => {
    const { org = '', task = '' } = lentTo ?? {};
    const code = await codes.codeOf({ org, task });
    if (isHostedAt(code.url, gitUrl)) return code;
    throw new MeshError('org-result-invalid', { org, problem: `its code is not at ${gitUrl}, as that of this org` });
  };
  return {
    taskOf: async (eventId) => {
      const event = await texts.open(await eventOf(eventId));
      const { url, token } = await codeOf(event);
      return { task: taskFor(event, url), token };
    },
    tokenFor: async (eventId, url) => {
      const code = await codeOf(await eventOf(eventId));
      if (isSameRepository(code.url, url)) return code.token;
      throw new MeshError('repository-refused', { url, named: code.url });
    },
    seal: async (eventId, left) => texts.sealValue(await eventOf(eventId), left),
  };
}

function taskFor({ data: { issue } }: MeshEvent, repositoryUrl: string): RunTask {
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
