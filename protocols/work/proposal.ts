import * as z from 'zod';

/** The outputs for which a general only proposes a text, and the node keeps one issue with it (T13). */
export const PROPOSAL_OUTPUTS = ['issue', 'pull-request'] as const;
export type ProposalOutput = (typeof PROPOSAL_OUTPUTS)[number];

export function isProposalOutput(output: string | undefined): output is ProposalOutput {
  return PROPOSAL_OUTPUTS.some((each) => each === output);
}

/** How much of a proposed change is left to a person, because the developer cannot make it. */
export const ManualShareSchema = z.enum(['some', 'all']);
export type ManualShare = z.infer<typeof ManualShareSchema>;

/** The issue that a task wrote or found. Absent from a result if the general had nothing to propose, and none is open. */
export const ProposalNoteSchema = z.object({
  /** `issue` if there is nothing to build, whatever the general's output is. */
  output: z.enum(PROPOSAL_OUTPUTS),
  /** kept: the open issue stays as it is · declined: a person closed the same proposal, so it is not made again. */
  outcome: z.enum(['opened', 'updated', 'kept', 'declined']),
  /** Of the issue, as `owner/name#7`. */
  subject: z.string(),
  url: z.string(),
  textHash: z.string(),
  /** The general found that nothing of the open issue applies any more. */
  isObsolete: z.boolean().optional(),
  /** The task that wrote the text, which may be an earlier one, could not check everything. */
  isPartial: z.boolean().optional(),
  manual: ManualShareSchema.optional(),
});
export type ProposalNote = z.infer<typeof ProposalNoteSchema>;

/** Where an issue for the developer came from. Stored as `brief` in the analysis of its conversation. */
const BriefSchema = z.object({
  general: z.string(),
  /** Of the general's Markdown file. */
  digest: z.string(),
  /** Of the issue as the general wrote it. A waiver covers no other text. */
  textHash: z.string(),
  /** The approval code in that text, which cannot contain its own hash. compat: 0.3.0 comments the hash instead. */
  code: z.string().optional(),
  manual: ManualShareSchema.optional(),
  /** The default branch, because the brief outlives its event. */
  base: z.string(),
  /** What the task read that an untrusted author may have written, such as `issues`. No waiver covers such a brief. */
  untrusted: z.string().optional(),
  /** Its task could not check everything. No waiver covers it, so that a person sees its warning. */
  isPartial: z.boolean().optional(),
  isObsolete: z.boolean().optional(),
});
export type Brief = z.infer<typeof BriefSchema>;

const AnalysisSchema = z.object({ brief: BriefSchema });

export function parseBrief(conversation: { readonly analysis?: unknown } | undefined): Brief | undefined {
  return AnalysisSchema.safeParse(conversation?.analysis).data?.brief;
}

/** Says why the task that wrote a brief rules out a waiver; undefined if it does not. */
export function describeWaiverObstacle({ untrusted, isPartial }: Brief): string | undefined {
  if (isPartial) return 'no waiver applies, because the proposal may be incomplete';
  return untrusted === undefined ? undefined : `no waiver applies, because the automation read ${untrusted}`;
}

/** What a model proposes. */
export const ProposalTextSchema = z.object({
  title: z.string().trim().min(1),
  /** Empty if everything is left to a person. */
  text: z.string().trim(),
  manual: z.string().trim().nullish().describe('Changes that a person must make, because the developer agent cannot.'),
});
export type ProposalText = z.infer<typeof ProposalTextSchema>;

/** Starts the part of a proposal that is left to a person. */
export const MANUAL_HEADING = '### To do by hand';
/** That part ends at the footer, below which a person may add text. */
const MANUAL_PART = new RegExp(`^${MANUAL_HEADING}$(.*?)(?=^---\\s+Proposed by |(?!.))`, 'ms');

/** Separates a person's work from a proposal. The text decides, because a person may edit it, and records expire. */
export function splitManualWork(body: string): { readonly text: string; readonly manual?: string } {
  return { text: body.replace(MANUAL_PART, ''), manual: MANUAL_PART.exec(body)?.[1] };
}

/** Matches anywhere, because a person may add text below it. `withMarker` disables a copy in a model's text. */
export const PROPOSAL_MARKER = /<!-- mindmesh:hops=\d{1,3} key=mm-[0-9a-f]{20} (proposal=[\w=, ]{1,480}) -->/;

/** Whether the body of an issue claims to be a proposal. Anybody can copy the marker, so this must only restrict. */
export function isProposalText(body: string): boolean {
  return PROPOSAL_MARKER.test(body);
}
