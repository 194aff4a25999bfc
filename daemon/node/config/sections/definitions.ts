import * as z from 'zod';
import { ALL_ORCHESTRATORS } from '#protocols/definitions/set-report.ts';
import { PeerIdSchema } from '#protocols/ids.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import type { Section } from '../section.ts';
import { asList, asPath } from '../values.ts';

/** Limited so that the list fits into a presence. */
const MAX_WRITERS = 32;

const writer = z
  .string()
  .refine(
    (text) => text === ALL_ORCHESTRATORS || PeerIdSchema.safeParse(text).success,
    `is neither "${ALL_ORCHESTRATORS}" nor a peer id, which \`mindmesh status\` prints`,
  );

export const definitionsSection = {
  name: 'definitions',
  about: 'Generals and routes that `mindmesh apply` gives to the mesh (docs/generals.md).',
  schema: z
    .strictObject({
      from: listOf(writer)
        .refine((list) => list.length <= MAX_WRITERS, `has more than ${MAX_WRITERS} entries; use ${ALL_ORCHESTRATORS}`)
        .default([])
        .describe(
          'Nodes whose applied sets this node runs: peer ids, or `orchestrators` for every node whose credential has that role. If the list is empty, the node runs no applied set.',
        ),
      dir: z
        .string()
        .min(1)
        .optional()
        .describe(
          'Directory that this node applies whenever its files change, for example one that comes from git. While it has files, the node refuses `mindmesh apply`. While an orchestrator cannot apply them, work on repositories waits. Relative to the configuration file.',
        ),
    })
    .prefault({}),
  variables: [
    { name: 'MINDMESH_DEFINITIONS_FROM', key: 'definitions.from', parse: asList, help: 'Separated by commas.' },
    { name: 'MINDMESH_DEFINITIONS_DIR', key: 'definitions.dir', parse: asPath },
  ],
  flags: [],
} as const satisfies Section;
