import type { ServiceAnswer, ServiceRequest } from '../../../protocols/api/service.ts';
import { type Fields, UNLISTED } from './fields.ts';

export const SERVICE_REQUEST_FIELDS: Fields<ServiceRequest> = {
  key: 'This is the same in every call for one task and commit. It is also sent as the header `Idempotency-Key`.',
  context: 'This is the same in every call of one general about one issue, pull request or other subject.',
  instructions: "The body of the general's file.",
  event_type: 'The [kind of the event](../configuration.md#event-kinds), such as `issue_opened` or `pr_created`.',
  data: 'The event: `repository`, `actor`, and `issue` or `pullRequest` (`number`, `title`, `body`, `labels`, `head`, `base`), `comment`, `alert` (`name`, `summary`, `labels`) or `question`.',
  output: "The `output` of the general's file.",
  labels: "The `labels` of the general's file.",
  files: {
    text: 'In a review, this lists the files of the whole change.',
    items: {
      path: 'The path of the file.',
      status: 'How the file was changed.',
      patch: 'Its unified diff.',
      changed_lines: 'The numbers of its added and replaced lines.',
      content: 'The whole file after the change, unless it was removed.',
      previous_path: UNLISTED,
    },
  },
  comments: {
    text: 'On an issue or pull request, this lists the [latest](../limits.md#services) comments before `data.comment`, oldest first.',
    items: {
      author: 'Who wrote the comment.',
      body: 'Its text.',
      created_at: 'When it was written.',
      by_mesh: "This is `true` for the service's own answers and the mesh's other comments.",
      path: 'The file of a comment on a line.',
      line: 'The number of that line.',
    },
  },
  documents: "Further texts, such as a failed job's log. Each has `about` and `text`.",
  timestamp: UNLISTED,
  general_info: UNLISTED,
};

// These texts are not in the schema, because findings and proposals share their schemas with the forms for models.
export const SERVICE_ANSWER_FIELDS: Fields<ServiceAnswer> = {
  analysis: 'The reply in Markdown, or an empty text for no reply. This field is required.',
  findings:
    'Each finding has `severity` (`info`, `low`, `medium`, `high`, `critical`) and `title`, and optionally `detail`, `where`, `line` and `replacement`.',
  labels: "Some of the `labels` of the general's file.",
  proposal:
    'The `title` and `text` of a [proposed issue](../automations.md). JSON without this field proposes nothing, and keeps the open proposal. An answer in plain text is proposed as it is.',
  obsolete:
    'Set this to `true` if the open proposal no longer applies. Omit `proposal`, and give the reason in `analysis`.',
  degraded: 'Why the work is incomplete. This fails the check.',
  recommendations: UNLISTED,
  confidence: UNLISTED,
  data: UNLISTED,
};
