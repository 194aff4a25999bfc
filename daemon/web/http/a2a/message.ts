import type { Message } from '@a2a-js/sdk';
import { ContentTypeNotSupportedError, RequestMalformedError } from '@a2a-js/sdk/errors';
import { omitReasoning } from '#protocols/api/a2a-parts.ts';
import { type AskRequest, AskRequestSchema } from '#protocols/api/ask.ts';
import { ALL_CLUSTERS } from '#protocols/work/question.ts';
import { describeZodError } from '#protocols/zod-error.ts';

/** Who was skipped is not stored with a question, so its task could not report that answers are missing. */
const QuestionSchema = AskRequestSchema.omit({ by: true, follows: true }).refine(
  ({ clusters = [] }) => !clusters.includes(ALL_CLUSTERS) && !clusters.includes('all'),
  { error: 'must name each cluster', path: ['clusters'] },
);

/** The text is the question. The metadata of the message, or of its request, says who answers. */
export function parseMessage({ parts, metadata }: Message, requestMetadata: object | undefined): AskRequest {
  const texts = omitReasoning(parts).map(({ content }) => {
    if (content?.$case !== 'text') throw new ContentTypeNotSupportedError('Send the question as text parts only.');
    return content.value;
  });
  const parsed = QuestionSchema.safeParse({ ...requestMetadata, ...metadata, question: texts.join('\n') });
  if (!parsed.success) throw new RequestMalformedError(describeZodError(parsed.error));
  return parsed.data;
}
