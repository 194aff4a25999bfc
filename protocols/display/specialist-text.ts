/** Says why a specialist read a change. A model's reason may bring its own full stop. */
export function formatJoined(title: string, reason: string): string {
  return `${title} joined: ${reason}${/\p{Sentence_Terminal}$/u.test(reason) ? '' : '.'}`;
}
