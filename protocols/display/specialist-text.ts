import type { Result } from '../work/result.ts';

/** Says why a specialist read a change. A model's reason may bring its own full stop. */
export function formatJoined(title: string, reason: string): string {
  return `${title} joined: ${reason}${/\p{Sentence_Terminal}$/u.test(reason) ? '' : '.'}`;
}

/** Returns why a specialist read the change, and which specialists the code reviewer requested. */
export function describeTeamwork({ joined, requested = [] }: Pick<Result, 'joined' | 'requested'>): string[] {
  return [
    ...(joined === undefined ? [] : [`joined the review: ${joined}`]),
    ...requested.map(({ general, reason }) => [`requested ${general}`, reason].filter(Boolean).join(': ')),
  ];
}
