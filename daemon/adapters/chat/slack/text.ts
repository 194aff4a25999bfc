export function escapeText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

/** Turns Slack's markup into what a person sees. https://docs.slack.dev/messaging/formatting-message-text */
export function toPlainText(markup: string): string {
  return markup
    .replaceAll(/<([@#!]?)([^<>|]*)(?:\|([^<>]*))?>/g, (_, sign: string, target: string, label = '') => {
      if (sign !== '') return (sign === '#' ? '#' : '@') + (label.replace(/^@/, '') || target);
      return formatLink(target, label);
    })
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&amp;', '&');
}

export function formatLink(url: string, label: string): string {
  // Slack links whatever looks like a host, such as the name of a Service.
  const isAddress = label === '' || label === url || label === url.replace(/^\w+:(\/\/)?/, '');
  return isAddress ? label || url : `${label} (${url})`;
}
