import { asList, asObject, isObject, type JsonObject } from '#lib/json.ts';
import type { MessageContent } from '#roles/ports/chat-mentions.ts';
import { formatLink, toPlainText } from './text.ts';

/** The fields of messages, attachments and blocks that Slack shows below a title, in that order. */
const BODY_FIELDS = ['text', 'fields', 'elements', 'accessory', 'blocks', 'attachments', 'footer'] as const;

/** Reads a message as people see it. https://docs.slack.dev/reference/block-kit */
export function readContent({ text, bot_id, blocks, attachments, files }: JsonObject): MessageContent {
  const unread: string[] = [];
  const read = (part: unknown) => render(part, unread).trim();
  // An app's blocks replace its text. A person's rich text repeats it.
  const own = (bot_id ? read(blocks) : '') || read(text);
  const tables = bot_id ? [] : asList(blocks).filter((block) => asObject(block).type !== 'rich_text');
  const attached = read([tables, attachments, { files }]);
  const forwarded = asList(attachments).filter((each) => asObject(each).is_share || asObject(each).is_msg_unfurl);
  return { text: own, attached, relayed: bot_id ? `${own}\n${attached}` : render(forwarded, []), unread };
}

/** @param unread receives the names of the parts that are not text */
function render(node: unknown, unread: string[]): string {
  if (typeof node === 'string') return toPlainText(node);
  const renderEach = (parts: unknown) => asList(parts).map((each) => render(each, unread));
  if (Array.isArray(node)) return renderEach(node).filter(Boolean).join('\n');
  if (!isObject(node)) return '';
  switch (node.type) {
    case 'text':
    case 'raw_text':
    case 'raw_number':
      return String(node.text ?? node.value ?? '');
    case 'link':
    case 'button':
      return node.url ? formatLink(String(node.url), render(node.text, unread)) : render(node.text, unread);
    case 'user':
    case 'usergroup':
    case 'broadcast':
      return `@${node.user_id ?? node.usergroup_id ?? node.range}`;
    case 'channel':
      return `#${node.channel_id}`;
    case 'emoji':
      return `:${node.name}:`;
    case 'rich_text_section':
    case 'rich_text_quote':
    case 'rich_text_preformatted':
      return renderEach(node.elements).join('');
    case 'table':
      return asList(node.rows)
        .map((cells) => renderEach(cells).join(' | '))
        .join('\n');
    default:
      return renderContainer(node, unread);
  }
}

function renderContainer(node: JsonObject, unread: string[]): string {
  const read = (part: unknown) => render(part, unread);
  unread.push(...asList(node.files).map((file) => String(asObject(file).name || 'a file')));
  if (node.type === 'video' || node.type === 'file') unread.push(`a ${node.type}`);
  else if (node.type === 'image' || node.image_url) unread.push('a picture');
  const title = node.title_link ? formatLink(String(node.title_link), read(node.title)) : read(node.title);
  // Only the fields of an attachment show their value.
  if (node.type === undefined && node.value !== undefined)
    return [title, read(String(node.value))].filter(Boolean).join(': ');
  // A forwarded message has its blocks a level deeper.
  const shared = asList(node.message_blocks).map((each) => asObject(asObject(each).message).blocks);
  const body = BODY_FIELDS.map((field) => (field === 'text' && read(shared)) || read(node[field]));
  const lines = [read(node.pretext), title, ...body].filter(Boolean);
  return [read(node.author_name), ...(lines.length > 0 ? lines : [read(node.fallback)])].filter(Boolean).join('\n');
}
