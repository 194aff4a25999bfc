import * as z from 'zod';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import { HOUR_MS } from '../../../protocols/time.ts';
import { duration } from '../values.ts';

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
      .refine((names) => new Set(names.map((name) => name.toLowerCase())).size === names.length, 'names one twice')
      .default([])
      .describe(
        'Repositories that this aggregator polls for events, so that it needs no public address: OWNER/NAME at GitHub, HOST/OWNER/NAME at Gitea. Webhooks may be on as well. A change in the file applies within seconds, without a restart.',
      ),
    interval: duration('30s')
      .refine((ms) => ms >= MIN_INTERVAL_MS && ms <= HOUR_MS, 'is not between 100ms and 1h')
      .describe('Pause between two rounds over all repositories. A shorter one sends the forge more requests.'),
  })
  .prefault({});
