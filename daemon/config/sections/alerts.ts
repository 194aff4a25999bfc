import * as z from 'zod';
import { DEFAULT_CLUSTER_LABEL } from '../../../protocols/events/event-constants.ts';
import { isOwnerAndName, readRepositoryPattern } from '../../../protocols/repositories/repository-pattern.ts';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import type { Section } from '../section.ts';
import { repositoryPattern } from '../values.ts';

const repository = z
  .string()
  .transform(readRepositoryPattern)
  .refine((name) => isOwnerAndName(name) && !/[*?]/.test(name), 'is not one repository, like owner/name');

const schema = z
  .strictObject({
    clusterLabel: z
      .string()
      .min(1)
      .default(DEFAULT_CLUSTER_LABEL)
      .describe('Label of an alert whose value is the `node.cluster` where it is investigated.'),
    issues: z
      .strictObject({
        repositories: listOf(repositoryPattern)
          .default([])
          .describe(
            'An alert whose label `repository` names one of these gets an issue there: `owner/name` with * and **. Only in private repositories; requires `effects.issues: on` where the triage general runs.',
          ),
        fallback: repository.optional().describe('Private repository for the issues of all other alerts.'),
      })
      .prefault({}),
  })
  .prefault({});

export const alertsSection = {
  name: 'alerts',
  about:
    'Where alerts of Alertmanager and Grafana are investigated, and whether they get an issue (docs/alerts.md). Used by orchestrators and generals.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
