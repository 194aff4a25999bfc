import * as z from 'zod';
import { DEFAULT_CONCURRENCY } from '#protocols/generals.ts';
import { GENERAL_NAME } from '#protocols/manifest.ts';
import { RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { SecretRefSchema } from '../secret.ts';
import type { Section } from '../section.ts';
import { serviceUrl } from '../values.ts';

/** The card of a node lists them, and has a size limit. */
export const MAX_ENDPOINTS = 16;
export const MAX_GENERALS = 8;
const MAX_CONCURRENCY = 256;

const name = z.string().regex(GENERAL_NAME, 'must consist of lower-case letters, digits and -');

const EndpointSchema = z.strictObject({
  name: name.describe('The `endpoint` in a general’s file.'),
  url: serviceUrl.describe('Base URL of the service.'),
  protocol: z.enum(['http', 'a2a']).default('http').describe('Plain HTTP or Agent2Agent.'),
  token: SecretRefSchema.optional().describe('Bearer token for the service.'),
  generals: listOf(name)
    .refine(({ length }) => length <= MAX_GENERALS, `has more than ${MAX_GENERALS} items`)
    .optional()
    .describe('The generals that may use it. Default: the general with its name.')
    .register(RESTRICTIONS),
  concurrency: z
    .int()
    .min(1)
    .max(MAX_CONCURRENCY)
    .default(DEFAULT_CONCURRENCY)
    .describe('Maximum concurrent tasks of each general on this node.'),
});

export const endpointsSection = {
  name: 'endpoints',
  about: 'Services that answer for generals (docs/services.md). Each is {name, url}.',
  schema: listOf(EndpointSchema)
    .refine(({ length }) => length <= MAX_ENDPOINTS, `has more than ${MAX_ENDPOINTS} items`)
    .refine((all) => new Set(all.map((each) => each.name)).size === all.length, 'has two items with the same name')
    .default([])
    .describe('Used by nodes that run generals.'),
  variables: [],
  flags: [],
} as const satisfies Section;
