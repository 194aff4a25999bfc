import * as z from 'zod';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration } from '#protocols/settings/values.ts';
import { HOUR_MS } from '#protocols/time.ts';

export const MAX_POLLED_REPOSITORIES = 500;
const MIN_INTERVAL_MS = 100;

const repository = z
  .string()
  .regex(/^(?:[\w.-]+\/){1,2}[\w.-]+(?<!\.git)$/, 'is not a repository like acme/app or git.example.com/acme/app')
  // Events have the host in lower case.
  .overwrite((name) => name.replace(/^[^/]+(?=\/.+\/)/, (host) => host.toLowerCase()));

export const pollSchema = z
  .strictObject({
    repositories: listOf(repository)
      .refine(
        (names) => names.length <= MAX_POLLED_REPOSITORIES,
        `has more than ${MAX_POLLED_REPOSITORIES} entries: use webhooks`,
      )
      .refine(
        (names) => new Set(names.map((name) => name.toLowerCase())).size === names.length,
        'lists a repository twice',
      )
      .default([])
      .describe(
        'Repositories that this aggregator polls for events, so that it needs no public URL: OWNER/NAME on GitHub, HOST/OWNER/NAME on Gitea. Webhooks can be enabled as well. Changes apply within seconds, without a restart.',
      ),
    interval: duration('30s')
      .refine((ms) => ms >= MIN_INTERVAL_MS && ms <= HOUR_MS, 'must be between 100ms and 1h')
      .describe(
        'Pause between polling rounds. A shorter interval sends more requests to the forge. A repository that mindmesh has just written to is polled sooner.',
      ),
  })
  .prefault({});
