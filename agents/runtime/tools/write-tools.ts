import * as z from 'zod';
import type { CheckBody, LabelBody } from '#protocols/effects/effect-bodies.ts';
import { RESERVED_LABELS } from '#protocols/manifest.ts';
import { renderBlocks, renderCode, renderInline } from '../../context/markdown/outgoing.ts';
import { type ToolContext, toEffectTarget, toIssueRef } from '../../context/task/tool-context.ts';
import { defineTool } from '../../context/tools/tool.ts';
import { PathSchema } from './files/file-tool.ts';
import { NO_ISSUE_REFUSAL } from './read-tools.ts';
import { buildToolReviewBody } from './review-body.ts';

const TextSchema = z.string().trim().min(1).max(8_000);

export const COMMENT = defineTool({
  access: 'write',
  description: 'Posts a comment on the issue or pull request of the event. Only for what cannot wait for your answer.',
  arguments: z.strictObject({ text: TextSchema }),
  run: async ({ text }, toolContext) => {
    const target = toEffectTarget(toolContext);
    if (target === undefined) return NO_ISSUE_REFUSAL;
    return {
      intent: {
        kind: 'comment',
        target,
        body: `${renderBlocks(text, toolContext.redact)}\n\n${formatSignature(toolContext)}`,
      },
    };
  },
});

export const REVIEW = defineTool({
  access: 'write',
  description:
    'Posts a review of the pull request of the event, with remarks on lines of the new version that the diff shows. The review neither approves nor rejects.',
  arguments: z.strictObject({
    summary: TextSchema,
    remarks: z
      .array(z.strictObject({ path: PathSchema, line: z.int().positive(), text: TextSchema.max(2_000) }))
      .max(20),
  }),
  run: async ({ summary, remarks }, toolContext) => {
    const issueRef = toIssueRef(toolContext);
    const target = toEffectTarget(toolContext);
    const { sha, redact } = toolContext;
    if (issueRef === undefined || target === undefined || !toolContext.isPullRequest || sha === undefined) {
      return { refusal: 'This event is not about the head of a pull request.' };
    }
    const files = (await toolContext.forge?.changedFiles(issueRef, toolContext.signal))?.items;
    const body = buildToolReviewBody({
      head: renderBlocks(summary, redact),
      remarks,
      files,
      sha,
      redact,
      footer: formatSignature(toolContext),
    });
    return { intent: { kind: 'review', target, body } };
  },
});

export const LABEL = defineTool({
  access: 'write',
  description: 'Adds one of the labels that this general may set to the issue or pull request of the event.',
  arguments: z.strictObject({ label: z.string().min(1).max(50) }),
  run: async ({ label }, toolContext) => {
    const target = toEffectTarget(toolContext);
    if (target === undefined) return NO_ISSUE_REFUSAL;
    if (!toolContext.labels.includes(label) || RESERVED_LABELS.includes(label)) {
      return { refusal: `Only these labels may be set: ${toolContext.labels.join(', ') || 'none'}.` };
    }
    const body: LabelBody = { add: [label] };
    return { intent: { kind: 'label', target, body } };
  },
});

export const CHECK_RUN = defineTool({
  access: 'write',
  description: 'Reports a check on the commit of the event: success, neutral or failure.',
  arguments: z.strictObject({
    conclusion: z.enum(['success', 'neutral', 'failure']),
    title: z.string().trim().min(1).max(200),
    summary: TextSchema,
  }),
  run: async ({ conclusion, title, summary }, { repository, sha, by, redact }) => {
    if (sha === undefined) return { refusal: 'This event has no commit.' };
    const body: CheckBody = {
      name: by.general,
      conclusion,
      title: renderInline(title, redact),
      summary: renderBlocks(summary, redact),
    };
    return { intent: { kind: 'check-run', target: { repository, sha }, body } };
  },
});

function formatSignature({ by, redact }: ToolContext): string {
  return `<sub>${renderCode(by.general, redact)}</sub>`;
}
