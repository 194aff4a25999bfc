import type { Severity } from '#protocols/events/event.ts';

/** No standard defines these words; these are the usual ones, as far as public alerting rules agree. */
const SEVERITY_ALIASES: Readonly<Partial<Record<string, Severity>>> = {
  critical: 'critical',
  emergency: 'critical',
  fatal: 'critical',
  page: 'critical',
  p1: 'critical',
  high: 'high',
  error: 'high',
  major: 'high',
  p2: 'high',
  medium: 'medium',
  warning: 'medium',
  warn: 'medium',
  minor: 'medium',
  ticket: 'medium',
  p3: 'medium',
  low: 'low',
  notice: 'low',
  p4: 'low',
  info: 'info',
  information: 'info',
  none: 'info',
  debug: 'info',
  p5: 'info',
};

/** Returns the severity for a word from custom monitoring or a script; undefined for an unknown word. */
export function parseSeverity(word: string): Severity | undefined {
  const key = word.toLowerCase();
  return Object.hasOwn(SEVERITY_ALIASES, key) ? SEVERITY_ALIASES[key] : undefined;
}
