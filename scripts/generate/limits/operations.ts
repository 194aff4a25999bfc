import { MAX_IDLE_WORKSPACES, WORKSPACE_TTL_MS } from '../../../daemon/adapters/kube/workspaces.ts';
import { MAX_PAGE_ITEMS } from '../../../protocols/api/page.ts';
import { DEAD_LETTER_RETENTION } from '../../../roles/replica/retention/retained-dead-letters.ts';
import { MAX_MESSAGES, MAX_TEXT_CHARS } from '../../../roles/tracing/operation-spans.ts';
import { MAX_OBJECT_KIB } from '../../bootstrap/preflight.ts';
import { characters, count, duration, type Limits } from './limit.ts';

export const OPERATION_LIMITS: Limits = {
  'Health and operator lists': [
    [
      'Dead letters kept beyond `node.retention`',
      `${count(DEAD_LETTER_RETENTION.maxCount)}, for ${duration(DEAD_LETTER_RETENTION.ms)}`,
      'The oldest expire.',
    ],
    ['Items in one page of a list', count(MAX_PAGE_ITEMS), 'A higher `--limit` is rejected. Use the cursor.'],
  ],
  'Kubernetes installs': [
    ['All generals, or all keys of a namespace in base64', count(MAX_OBJECT_KIB, 'KiB'), '`bootstrap-org.sh` fails.'],
    [
      'Idle workspaces of code runs',
      `${MAX_IDLE_WORKSPACES}, for ${duration(WORKSPACE_TTL_MS)}`,
      'The least recently used are deleted.',
    ],
  ],
  'Content of spans': [
    ['Messages in a span', count(MAX_MESSAGES), 'Earlier messages are omitted.'],
    ['Text of a message', characters(MAX_TEXT_CHARS), 'The text is truncated.'],
  ],
};
