import type { SourceEvent } from '../../../protocols/api/mindos.ts';
import type { Fields } from './fields.ts';

// These texts are not in the schema, which is served as OpenAPI. `severity` is read from its undeclared keys.
export const EVENT_FIELDS: Fields<SourceEvent & { severity?: string }> = {
  type: 'The kind of the event, which is required. Every [event kind](../configuration.md#event-kinds) is allowed, except `question`.',
  repository: 'The repository, as `owner/name`. This field is required.',
  user: 'The name of the sender. The default is `unknown`.',
  severity:
    'A common name of a severity, such as `critical`, `warning` or `p3`. For the kind `needs_attention`, the default is `high`.',
  timestamp:
    'The time of the event, in RFC 3339, in RFC 2822, or as Unix seconds or milliseconds. An RFC 3339 time may have a space instead of `T`, an offset like `+0000`, or no zone, which means UTC.',
  metadata: {
    text: 'Details of the event. Keys other than the following may have any value. Generals see a list or an object as JSON text.',
    fields: {
      pr_number: 'The number of a pull request, as `12` or `"12"`.',
      title: 'The title of the event, as text.',
      description: 'The description of the event, as text.',
    },
  },
};
