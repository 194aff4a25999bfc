import type * as z from 'zod';
import { asList, asObject } from '#lib/json.ts';
import { ServiceAnswerSchema, ServiceFindingSchema } from '#protocols/api/service.ts';
import { editDistance } from '#protocols/settings/nearest.ts';
import { ProposalTextSchema } from '#protocols/work/proposal.ts';

/** Many other words are one edit away from a name this short, as `link` is from `line`. */
const SHORT_NAME_CHARS = 4;

/** Unknown fields are accepted, unless ignoring one could pass a check on an answer that was only partly understood. */
export function describeUnknownField(raw: unknown): string | undefined {
  const { error, findings, proposal } = asObject(raw);
  const reported = JSON.stringify(error || null);
  // Typed languages write an empty value for a missing one.
  if (!['null', '{}', '[]'].includes(reported)) return `it has the field \`error\`: ${reported}`;
  // `data` is read only if the general requires it.
  const { data: _, ...fields } = ServiceAnswerSchema.shape;
  return [
    ...listMisspellings(raw, fields, ''),
    ...listMisspellings(proposal, ProposalTextSchema.shape, 'proposal.'),
    ...asList(findings).flatMap((each, i) => listMisspellings(each, ServiceFindingSchema.shape, `findings.${i}.`)),
  ][0];
}

/** A misspelling is one edit away from a known field that the object omits. */
function listMisspellings(value: unknown, fields: Readonly<Record<string, z.ZodType>>, prefix: string): string[] {
  const given = Object.entries(asObject(value)).filter(([, each]) => each !== null);
  const omitted = Object.entries(fields).filter(([known]) => !given.some(([name]) => name === known));
  return given.flatMap(([name, each]) => {
    const isMeant = ([known, schema]: [string, z.ZodType]) =>
      Math.abs(name.length - known.length) <= 1 &&
      editDistance(name.toLowerCase(), known.toLowerCase()) <= 1 &&
      (known.length > SHORT_NAME_CHARS || schema.safeParse(each).success);
    const [meant] = omitted.find(isMeant) ?? [];
    return meant === undefined ? [] : `\`${prefix}${name}\` is unknown, and seems to be a misspelling of \`${meant}\``;
  });
}
