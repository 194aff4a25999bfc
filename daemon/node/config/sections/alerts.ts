import * as z from 'zod';
import { DEFAULT_CLUSTER_LABEL, DEFAULT_INVESTIGATIONS_PER_HOUR } from '#protocols/events/event-constants.ts';
import { isSingleRepository, readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { repositoryPattern } from '#protocols/settings/values.ts';
import type { Section } from '../section.ts';

/** They are on the node's card, which must fit into a gossip message. */
export const MAX_CODE_REPOSITORIES = 100;

const repository = z
  .string()
  .transform(readRepositoryPattern)
  .refine(isSingleRepository, 'must be a single repository, like owner/name');

const schema = z
  .strictObject({
    clusterLabel: z
      .string()
      .min(1)
      .default(DEFAULT_CLUSTER_LABEL)
      .describe('Alert label that selects the cluster (`node.cluster`) that investigates the alert.'),
    repositories: listOf(repositoryPattern)
      .refine(
        ({ length }) => length <= MAX_CODE_REPOSITORIES,
        `must have at most ${MAX_CODE_REPOSITORIES} entries: use OWNER/*`,
      )
      .default([])
      .describe(
        'Repositories whose pull requests and code the triage general may read, for alerts and for operators’ questions: `owner/name` with * and **, on Gitea `host/owner/name`. Set it on one node that runs generals and has a forge credential: it reads for all clusters. Diagnoses and answers may quote the code.',
      ),
    incidents: z
      .enum(['on', 'off'])
      .default('on')
      .describe(
        '`on` groups related alerts into an incident, which gets one thread and a bounded number of investigations. With `off`, each alert group gets its own thread and investigation.',
      ),
    investigationsPerHour: z
      .union([z.int().positive(), z.literal('unlimited')], 'must be a positive integer or `unlimited`')
      .default(DEFAULT_INVESTIGATIONS_PER_HOUR)
      .describe(
        'An alert is not investigated if this many alerts of its severity or a higher one were investigated in the last hour. `unlimited` disables the limit. `mindmesh replay` ignores it.',
      ),
    runbooks: listOf(repositoryPattern)
      .default([])
      .describe(
        'Repositories from which the triage general reads the Markdown file that an alert’s `runbook_url` names: `owner/name` with * and **. Requires a forge credential on its node.',
      ),
    issues: z
      .strictObject({
        repositories: listOf(repositoryPattern)
          .default([])
          .describe(
            'Repositories in which alerts open issues: `owner/name` with * and **. The alert’s `repository` label selects one. Only private repositories are used. Requires `effects.issues: on` on the node of the triage general.',
          ),
        fallback: repository.optional().describe('Private repository for the issues of all other alerts.'),
      })
      .prefault({}),
  })
  .prefault({});

export const alertsSection = {
  name: 'alerts',
  about:
    'Where Alertmanager and Grafana alerts are investigated, which code and runbooks are read, and whether alerts get an issue (docs/alerts.md). Used by orchestrators and by nodes that run generals.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
