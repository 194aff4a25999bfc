import type { MeshEvent } from '#protocols/events/event.ts';
import type { Answer, Finding } from '#protocols/work/result.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';
import { describeSubject } from '../../context/prompts/subject.ts';
import { type EventSignals, readSignals } from './event-signals.ts';
import { bySeverityDesc, lowerFirst, SIGNALS, type Signal, type SignalId, shiftSeverity } from './signal.ts';

/** How many steps a general rates a signal above or below its base severity, and what it advises. */
type SignalWeight = readonly [shift: number, advice?: string];

/** How one general weighs the signals of the rules. */
export interface RuleProfile {
  /** Prefix of its verdict: `Code review: …` */
  readonly view: string;
  /** The signals that it reports; others are ignored. */
  readonly weights: Readonly<Partial<Record<SignalId, SignalWeight>>> | 'everything';
  /** What only a model or a person can judge. */
  readonly blindSpot: string;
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

const MAX_FINDINGS = 10;
const MAX_RECOMMENDATIONS = 6;

/** Answers by fixed rules. The first sentence says so, and the confidence is low. */
export function answerByRules(profile: RuleProfile, event: MeshEvent, why = 'No model was used'): Answer {
  const found = readSignals(event);
  const weighted = found.signals
    .flatMap((signal) => weighSignal(profile, signal))
    .sort((a, b) => bySeverityDesc(a.finding, b.finding));
  const { headline, findings = [], recommendations = [], labels } = profile.judge?.(found) ?? {};
  const all = [...weighted.map(({ finding }) => finding), ...findings].sort(bySeverityDesc);
  const advice = weighted.flatMap(({ advice: each }) => each);
  return maskAnswer({
    summary: [formatOpening(event, why), formatVerdict(profile, all), headline].filter(Boolean).join(' '),
    findings: all.slice(0, MAX_FINDINGS),
    recommendations: [
      ...[...new Set([...recommendations, ...advice])].slice(0, MAX_RECOMMENDATIONS),
      `Fixed rules cannot assess ${profile.blindSpot}. Ask a person or a model to review that.`,
    ],
    confidence: estimateConfidence(found),
    ...(labels && { labels: [...labels] }),
  });
}

/** Names of branches and files can contain secrets too. */
function maskAnswer({ summary, findings, recommendations, ...rest }: Answer): Answer {
  return {
    summary: maskSecrets(summary),
    findings: findings.map(({ severity, title, detail, where, kind }) => ({
      severity,
      title: maskSecrets(title),
      detail: maskSecrets(detail),
      ...(where !== undefined && { where: maskSecrets(where) }),
      ...(kind && { kind }),
    })),
    recommendations: recommendations.map(maskSecrets),
    ...rest,
  };
}

interface WeightedSignal {
  readonly finding: Finding;
  readonly advice: readonly string[];
}

/** Signals at `info` get no advice. A general without advice of its own gives the common one. */
function weighSignal({ weights }: RuleProfile, { id, severity: base, ...rest }: Signal): WeightedSignal[] {
  const weight: SignalWeight | undefined = weights === 'everything' ? [0] : weights[id];
  if (weight === undefined) return [];
  const [shift, advice = SIGNALS[id]] = weight;
  const severity = shiftSeverity(base, shift);
  return [{ finding: { severity, ...rest }, advice: severity === 'info' ? [] : [advice] }];
}

function formatOpening(event: MeshEvent, why: string): string {
  const where = event.repository === '' ? '' : ` in ${event.repository}`;
  return `${why}: these observations come from fixed rules. They apply to the ${describeSubject(event)}${where} (${event.kind}, by ${event.actor}).`;
}

function formatVerdict({ view }: RuleProfile, findings: readonly Finding[]): string {
  const notable = [...Map.groupBy(findings, ({ severity }) => severity)]
    .filter(([severity]) => severity !== 'info')
    .map(([severity, { length }]) => `${length} ${severity}`);
  const worst = findings[0];
  if (worst === undefined) return `${view}: the rules found nothing.`;
  if (notable.length === 0) return `${view}: only informational findings.`;
  return `${view}: ${notable.join(', ')}; most important: ${lowerFirst(worst.title)}.`;
}

/** At most 0.5: rules are sure of what they count, but not of what it means. */
function estimateConfidence({ topic, paths, event }: EventSignals): number {
  const base = paths.length > 0 ? 0.5 : topic === 'other' ? 0.2 : 0.35;
  return event.data.truncated === undefined ? base : base / 2;
}
