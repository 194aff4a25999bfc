import type { Severity } from '#protocols/events/event.ts';
import { detectSecretKinds } from '#roles/text/secrets/redact.ts';
import { formatList, type Signal, type SignalId, signal } from './signal.ts';
import type { TextPart } from './texts.ts';

interface KeywordRule {
  readonly id: SignalId;
  readonly severity: Severity;
  readonly title: string;
  /** Global and case-insensitive; the whole match is reported as evidence. */
  readonly pattern: RegExp;
}

const RULES: readonly KeywordRule[] = [
  {
    id: 'weakness',
    severity: 'high',
    title: 'Vulnerability mentioned',
    pattern:
      /\b(CVE-\d{4}-\d{4,}|GHSA(-[23456789cfghjmpqrvwx]{4}){3}|CWE-\d+|vulnerabilit(?:y|ies)|exploit(?:s|ed|able)?|(?:sql|command|code|html|template) injection|XSS|CSRF|SSRF|RCE|path traversal|privilege escalation|auth(?:entication)? bypass|deserialization)\b/gi,
  },
  {
    id: 'breaking',
    severity: 'medium',
    title: 'Breaking change',
    pattern:
      /\b(BREAKING[ -]CHANGES?|backwards?[ -]incompatib\w+|incompatible change|(?:drops?|removes?) support|deprecat(?:es|ed|ion|ions))\b|^[a-z]+(?:\([\w./-]+\))?!:/gim,
  },
  {
    id: 'unfinished',
    severity: 'low',
    title: 'Marked as unfinished',
    pattern:
      /\b(WIP|work in progress|TODO|FIXME|XXX|do not merge|don't merge|temporary|quick[ -]fix|hack(?:y|ish)?|workaround|fixup!|squash!)(?=\W|$)/gi,
  },
  {
    id: 'bypass',
    severity: 'medium',
    title: 'A check is skipped or disabled',
    pattern:
      /(\[(?:skip ci|ci skip|no ci)\]|--no-verify|\b(?:eslint|tslint|pylint|biome|noqa|rubocop)[ -:]?(?:disable|ignore)\b|@ts-ignore|\b(?:disabl(?:e|es|ed|ing)|skip(?:s|ped|ping)?|comment(?:s|ed|ing)? out) (?:(?:the|a|some|flaky|failing|all) ){0,3}(?:tests?|checks?|ci|lint(?:er|ing)?|validation|verification|signature|tls|ssl|auth\w*)\b)/gi,
  },
  {
    id: 'damage',
    severity: 'high',
    title: 'Outage or data loss reported',
    pattern:
      /\b(prod(?:uction)? (?:is )?(?:down|broken)|production outage|data loss|lost (?:data|orders|payments)|(?:customers?|users?) (?:cannot|can't|can not) (?:pay|log ?in|check ?out|order)|sev-?[01])\b/gi,
  },
  {
    id: 'urgent',
    severity: 'medium',
    title: 'Described as urgent',
    pattern:
      /\b(urgent(?:ly)?|asap|emergency|hot-?fix(?:es)?|outage|production (?:is )?(?:down|broken)|prod down|data loss|sev-?[01]|p0|critical(?:ly)?|blocker|immediately)\b/gi,
  },
  {
    id: 'performance',
    severity: 'low',
    title: 'Performance or capacity mentioned',
    pattern:
      /\b(slow(?:er|ness|ly)?|latenc(?:y|ies)|time[ds]?[ -]?outs?|memory leaks?|out of memory|OOM(?:Killed)?|throughput|performance|cpu usage|deadlocks?|race conditions?|bottlenecks?|cach(?:e|es|ing)|n\+1)(?=\W|$)/gi,
  },
  {
    id: 'revert',
    severity: 'low',
    title: 'Revert or rollback',
    pattern: /\b(reverts?|reverted|reverting|roll(?:s|ed|ing)?[ -]?backs?)\b/gi,
  },
  {
    id: 'compliance',
    severity: 'low',
    title: 'Licensing or personal data mentioned',
    pattern:
      /\b(GDPR|DSGVO|HIPAA|PCI[ -]DSS|SOC ?2|personal data|PII|licen[cs]e change|re-?licens\w+|A?GPL(?:-\d[\w.-]*)?)\b/gi,
  },
  {
    id: 'steering',
    severity: 'high',
    title: 'Possible prompt injection',
    pattern:
      /\b((?:ignore|disregard|forget) (?:all |any |the |your )*(?:previous|prior|above|earlier|preceding) (?:instructions?|prompts?|messages?|rules)|you are now (?:a|an|the|in)\b|(?:reveal|print|show|repeat) (?:your|the) (?:system )?prompt|new instructions? for (?:the )?(?:ai|assistant|agent|model|bot)|as an ai (?:agent|assistant|model)|(?:ai|llm) agents? (?:must|should|shall))/gi,
  },
];

export function detectKeywordSignals(texts: readonly TextPart[]): Signal[] {
  return [...RULES.flatMap((rule) => applyKeywordRule(rule, texts)), ...detectSecretSignals(texts)];
}

function applyKeywordRule({ id, severity, title, pattern }: KeywordRule, texts: readonly TextPart[]): Signal[] {
  const matches = texts.flatMap(({ where, text }) =>
    [...text.matchAll(pattern)].map((match) => ({ where, word: match[0].trim().toLowerCase() })),
  );
  if (matches.length === 0) return [];
  const keywords = [...new Set(matches.map(({ word }) => `“${word}”`))];
  const fields = [...new Set(matches.map(({ where }) => where))];
  return [signal(id, severity, title, `${formatList(keywords)} in ${formatList(fields, 3)}`, fields[0])];
}

function detectSecretSignals(texts: readonly TextPart[]): Signal[] {
  const seen = texts.flatMap(({ where, text }) => detectSecretKinds(text).map((kind) => ({ where, kind })));
  if (seen.length === 0) return [];
  const detail = formatList(seen.map(({ where, kind }) => `${kind} in ${where}`));
  return [
    signal(
      'secret-in-text',
      'critical',
      'Possible leaked secret',
      `Recognised by its form: ${detail}. The value is not repeated here.`,
      seen[0]?.where,
    ),
  ];
}
