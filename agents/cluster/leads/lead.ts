import * as z from 'zod';
import { plural } from '#lib/plural.ts';
import { joinParts } from '../../context/tools/node-tool.ts';

/** Something abnormal in a cluster. Its texts are masked and bounded, but untrusted. */
const LeadSchema = z.object({
  /** A weak lead is something that a healthy namespace may have too. */
  isStrong: z.boolean(),
  /** `Deployment shop/orders` */
  object: z.string(),
  /** One sentence that names the object. */
  title: z.string(),
  evidence: z.array(z.string()),
  /** The lines of the evidence that quote a log, but no error. A chat or a forge does not get them. */
  routine: z.array(z.string()).optional(),
  /** Nothing connects it to the alerts for which it was read. */
  isUnrelated: z.boolean().optional(),
  /** A kubectl command that only reads. */
  command: z.string(),
});
export type Lead = z.infer<typeof LeadSchema>;

export const LeadsSchema = z.object({
  /** `the namespace shop` */
  scope: z.string(),
  /** The most likely cause first. */
  leads: z.array(LeadSchema),
  omitted: z.number(),
  /** Absent from the leads that a node of 0.6.0 stored. */
  coverage: z.object({ kinds: z.array(z.string()), objects: z.number(), logs: z.number() }).optional(),
  /** What could not be read, and why. It makes the result partial. */
  unread: z.array(z.string()),
  /** What was left out on purpose, or that the role may not list, and that no lead needs. */
  skipped: z.array(z.string()).default([]),
  /** No Pods could be read, so the absence of leads means nothing. */
  isBlind: z.boolean(),
});
export type Leads = z.infer<typeof LeadsSchema>;

/** `Examined 212 objects of 31 kinds, and 12 logs. Not examined: nodes (forbidden).` */
export function formatCoverage({ coverage, skipped }: Pick<Leads, 'coverage' | 'skipped'>): string {
  const read =
    coverage &&
    `Examined ${plural(coverage.objects, 'object')} of ${plural(coverage.kinds.length, 'kind')}, and ${plural(coverage.logs, 'log')}.`;
  return joinParts([read, skipped.length > 0 && `Not examined: ${skipped.join('; ')}.`], ' ');
}

/** Returns the lines that a model reads. */
export function formatLeads(found: Leads): string[] {
  const { scope, leads, omitted, unread, isBlind } = found;
  const hasStrong = leads.some(({ isStrong }) => isStrong);
  return [
    ...(hasStrong || isBlind ? [] : [`No strong lead was found in ${scope}.`]),
    ...leads.flatMap(({ isStrong, title, evidence }, at) => [
      `${at + 1}. ${isStrong ? '' : '(weak) '}${title}`,
      ...evidence.map((line) => `  ${line}`),
    ]),
    ...(omitted > 0 ? [`${plural(omitted, 'less likely lead is', 'less likely leads are')} not shown.`] : []),
    ...unread.map((line) => `Not read: ${line}`),
    ...(isBlind ? [] : [formatCoverage(found)].filter(Boolean)),
  ];
}
