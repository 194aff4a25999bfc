import * as z from 'zod';
import {
  DEFAULT_CAPACITY,
  DEFAULT_CONCURRENCY,
  findGeneralKind,
  GENERALS,
  resolveGeneralName,
} from '#protocols/generals.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import type { ParseText, Section } from '../section.ts';
import { asList, asText } from '../values.ts';

/** A plain name offers a built-in general unchanged. An item with its own specialisations may have any name. */
const OfferSchema = z.preprocess(
  (value) => (typeof value === 'string' ? { name: value } : value),
  z
    .strictObject({
      name: z
        .string()
        .regex(/^[a-z0-9][a-z0-9-]*$/, 'is not a valid general name: use lowercase letters, digits and -')
        .describe('General to run, e.g. `code-review-general`, or `code-review` for short.'),
      specialisations: listOf(z.string().min(1))
        .optional()
        .describe(
          'Free-form topics of the general, e.g. [security, compliance]. They appear in its prompt, and routes with the strategy `capability` match them against an event’s labels and kind. Default: those of the built-in general with this name.',
        ),
      capacity: z
        .int()
        .positive()
        .default(DEFAULT_CAPACITY)
        .describe(
          'Maximum number of running and queued tasks. With a larger value, tasks may queue longer on one node. As many questions of operators are accepted in addition.',
        ),
      concurrency: z
        .int()
        .positive()
        .default(DEFAULT_CONCURRENCY)
        .describe('Maximum number of tasks that the general runs at once on this node; at most `generals[].capacity`.'),
    })
    .superRefine(({ name, specialisations, capacity, concurrency }, ctx) => {
      if (findGeneralKind(resolveGeneralName(name)) === undefined && specialisations === undefined) {
        ctx.addIssue({ code: 'custom', path: ['name'], message: describeUnknownGeneral(name) });
      }
      if (concurrency > capacity) {
        ctx.addIssue({
          code: 'custom',
          path: ['concurrency'],
          message: `is larger than this general’s capacity of ${capacity}; lower it, or raise generals[].capacity`,
        });
      }
    })
    .transform(completeOffer),
);

interface Offer {
  readonly name: string;
  readonly specialisations?: string[];
  readonly capacity: number;
  readonly concurrency: number;
}

export const generalsSection = {
  name: 'generals',
  about:
    'The generals that this node runs, if it has the role `general`. Each is a name or {name, specialisations, capacity, concurrency}. Default: all thirteen built-in generals. Markdown generals need no entry.',
  schema: listOf(OfferSchema).prefault(GENERALS.map(({ name }) => name)),
  variables: [
    {
      name: 'GENERAL_TYPE',
      key: 'generals',
      parse: parseOffers,
      help: 'Generals to run: `code-review` runs code-review-general. Separate several with commas.',
    },
    {
      name: 'SPECIALIZATION',
      key: 'generals',
      parse: () => undefined,
      requires: 'GENERAL_TYPE',
      help: 'Topics for the prompt and for `capability` routing, e.g. `security,compliance`. Applies to every general in GENERAL_TYPE.',
    },
  ],
  flags: [{ name: 'general', key: 'generals', parse: asText, value: 'NAME', help: 'a general to run', many: true }],
} as const satisfies Section;

function parseOffers(...[text, context]: Parameters<ParseText>): unknown {
  const names = asList(text, context);
  const specialisations = context.env.SPECIALIZATION;
  if (!Array.isArray(names) || specialisations === undefined || specialisations === '') return names;
  return names.map((name) => ({ name, specialisations: asList(specialisations, context) }));
}

function completeOffer(offer: Offer) {
  const name = resolveGeneralName(offer.name);
  return {
    ...offer,
    name,
    specialisations: offer.specialisations ?? [...(findGeneralKind(name)?.specialisations ?? [])],
  };
}

function describeUnknownGeneral(name: string): string {
  const known = GENERALS.map((general) => general.name);
  const guess = findNearest(name, known) ?? findNearest(`${name}-general`, known);
  const hint = guess === undefined ? `the built-in generals are ${known.join(', ')}` : `did you mean ${guess}?`;
  return `is not a built-in general (${hint}); a custom general needs specialisations`;
}
