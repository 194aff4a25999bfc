import { listLeaves } from '#protocols/settings/tree.ts';

/** Fields of blocks and attachments that a person would read. Alerts of other tools often have no other text. */
const TEXT_FIELDS: ReadonlySet<unknown> = new Set(['pretext', 'title', 'text', 'value', 'url']);

export function escapeText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Turns Slack's markup into what a person sees. https://docs.slack.dev/messaging/formatting-message-text */
export function toPlainText(markup: string): string {
  return markup
    .replaceAll(/<([@#!]?)([^<>|]*)(?:\|([^<>]*))?>/g, (_, sign: string, target: string, label = '') => {
      if (sign !== '') return (sign === '#' ? '#' : '@') + (label.replace(/^@/, '') || target);
      // Slack links whatever looks like a host, such as the name of a Service.
      return target.endsWith(label) ? label || target : `${label} (${target})`;
    })
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}

/** Returns all texts of a message's parts, each once. */
export function collectText(parts: readonly unknown[]): string {
  const texts = listLeaves(parts).flatMap(({ path, value }) =>
    typeof value === 'string' && (path.length === 1 || TEXT_FIELDS.has(path.at(-1))) ? toPlainText(value).trim() : [],
  );
  return [...new Set(texts)].filter(Boolean).join('\n');
}
