import type { MeshEvent, Severity } from '../../../protocols/event.ts';
import type { Answer, Finding } from '../../../protocols/result.ts';
import { maskSecrets } from '../../text/secrets/redact.ts';
import { nameOf } from '../prompts/subject.ts';
import { type EventSignals, readSignals } from './event-signals.ts';
import { isWorse, SIGNALS, type Signal, type SignalId, shiftSeverity } from './signal.ts';

/** How many steps a general rates a signal above or below its base severity, and what it advises. */
type Care = readonly [shift: number, advice?: string];

/** How one general weighs the signals of the rules. */
export interface RuleProfile {
  /** Opens its verdict: `Code review: …` */
  readonly view: string;
  /** The signals that it reports; others are left out. */
  readonly cares: Readonly<Partial<Record<SignalId, Care>>> | 'everything';
  /** What only a model or a person can judge. */
  readonly blind: string;
  /** Its judgement beyond single signals. */
  readonly judge?: (signals: EventSignals) => Judgement;
}

export interface Judgement {
  /** One sentence for the summary. */
  readonly headline?: string;
  readonly findings?: readonly Finding[];
  readonly recommendations?: readonly string[];
  /** Labels that it suggests. */
  readonly labels?: readonly string[];
}

const MOST_FINDINGS = 10;
const MOST_RECOMMENDATIONS = 6;

/** Answers by fixed rules. The first sentence says so, and the confidence is low. */
export function answerByRules(profile: RuleProfile, event: MeshEvent, why = 'No model was used'): Answer {
  const found = readSignals(event);
  const cared = found.signals
    .flatMap((signal) => caredFor(profile, signal))
    .sort((a, b) => worstFirst(a.finding, b.finding));
  const { headline, findings = [], recommendations = [], labels } = profile.judge?.(found) ?? {};
  const all = [...cared.map(({ finding }) => finding), ...findings].sort(worstFirst);
  const advice = cared.flatMap(({ advice: each }) => each);
  return masked({
    summary: [opening(event, why), verdict(profile, all), headline].filter(Boolean).join(' '),
    findings: all.slice(0, MOST_FINDINGS),
    recommendations: [
      ...[...new Set([...recommendations, ...advice])].slice(0, MOST_RECOMMENDATIONS),
      `Rules cannot see ${profile.blind}; ask a person or a model about that.`,
    ],
    confidence: confidenceOf(found),
    ...(labels && { labels: [...labels] }),
  });
}

/** Names of branches and files can contain secrets too. */
function masked({ summary, findings, recommendations, ...rest }: Answer): Answer {
  return {
    summary: maskSecrets(summary),
    findings: findings.map(({ severity, title, detail, where }) => ({
      severity,
      title: maskSecrets(title),
      detail: maskSecrets(detail),
      ...(where !== undefined && { where: maskSecrets(where) }),
    })),
    recommendations: recommendations.map(maskSecrets),
    ...rest,
  };
}

interface Cared {
  readonly finding: Finding;
  readonly advice: readonly string[];
}

/** Signals at `info` get no advice. A general without advice of its own gives the common one. */
function caredFor({ cares }: RuleProfile, { id, severity: base, ...rest }: Signal): Cared[] {
  const care: Care | undefined = cares === 'everything' ? [0] : cares[id];
  if (care === undefined) return [];
  const [shift, advice = SIGNALS[id]] = care;
  const severity = shiftSeverity(base, shift);
  return [{ finding: { severity, ...rest }, advice: severity === 'info' ? [] : [advice] }];
}

function worstFirst(a: Finding, b: Finding): number {
  return a.severity === b.severity ? 0 : isWorse(a.severity, b.severity) ? -1 : 1;
}

function opening(event: MeshEvent, why: string): string {
  const where = event.repository === '' ? '' : ` in ${event.repository}`;
  return `${why}: these observations come from fixed rules. They concern the ${nameOf(event)}${where} (${event.kind}, by ${event.actor}).`;
}

function verdict({ view }: RuleProfile, findings: readonly Finding[]): string {
  const counts = new Map<Severity, number>();
  for (const { severity } of findings) counts.set(severity, (counts.get(severity) ?? 0) + 1);
  const grave = [...counts]
    .filter(([severity]) => severity !== 'info')
    .map(([severity, count]) => `${count} ${severity}`);
  const worst = findings[0];
  if (worst === undefined) return `${view}: the rules found nothing.`;
  if (grave.length === 0) return `${view}: nothing stands out.`;
  return `${view}: ${grave.join(', ')}; most important: ${lowerFirst(worst.title)}.`;
}

function lowerFirst(text: string): string {
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** At most a half: rules are sure of what they count, but not of what it means. */
function confidenceOf({ about, paths, event }: EventSignals): number {
  const base = paths.length > 0 ? 0.5 : about === 'other' ? 0.2 : 0.35;
  return event.data.truncated === undefined ? base : base / 2;
}
