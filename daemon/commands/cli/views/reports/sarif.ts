import packageJson from '#package.json' with { type: 'json' };
import type { LocalReviewView } from '#protocols/api/review.ts';
import type { Severity } from '#protocols/events/event.ts';
import { type Annotation, toAnnotations } from './annotations.ts';

const LEVELS: Readonly<Record<Severity, string>> = {
  critical: 'error',
  high: 'error',
  medium: 'warning',
  low: 'note',
  info: 'note',
};

/**
 * Returns a SARIF 2.1.0 log with one rule for each general.
 * https://docs.github.com/code-security/code-scanning/integrating-with-code-scanning/sarif-support-for-code-scanning
 */
export function toSarif(view: LocalReviewView): object {
  const { generals, state, advice, notes, usage } = view;
  const annotations = toAnnotations(view);
  const ruleIds = [...new Set([...generals.map(({ name }) => name), ...annotations.map(({ rule }) => rule)])];
  const rules = ruleIds.map((id) => {
    const title = generals.find(({ name }) => name === id)?.title ?? id;
    const description = { text: `Reported by the mindmesh general “${title}”.` };
    return { id, name: title, shortDescription: { text: title }, fullDescription: description, help: description };
  });
  const gaps = generals.filter(({ problem }) => problem !== undefined);
  const toolExecutionNotifications = [
    ...gaps.map(({ title, problem, fix }) => ({ level: 'error', message: toMessage(`${title}: ${problem}. ${fix}`) })),
    ...[...advice, ...notes].map((note) => ({ level: 'note', message: toMessage(note) })),
  ];
  const results = annotations.map((each) => ({
    ruleId: each.rule,
    ruleIndex: ruleIds.indexOf(each.rule),
    ...toResult(each),
  }));
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [
      {
        tool: { driver: { name: 'mindmesh', semanticVersion: packageJson.version, rules } },
        invocations: [{ executionSuccessful: state === 'complete', toolExecutionNotifications }],
        results,
        properties: { usage },
      },
    ],
  };
}

function toResult({ finding, severity, path, line, endLine, title, detail, fingerprint }: Annotation): object {
  const { kind, replacement, generals, proof } = finding;
  const region = { startLine: line, endLine };
  const artifactLocation = {
    uri: path.toWellFormed().split('/').map(encodeURIComponent).join('/'),
    uriBaseId: '%SRCROOT%',
  };
  // A region without columns ends before the last line break, which has to go with deleted lines.
  const deletedRegion = replacement === '' ? { startLine: line, endLine: endLine + 1, endColumn: 1 } : region;
  const replacements = [{ deletedRegion, insertedContent: { text: replacement } }];
  return {
    level: LEVELS[severity],
    message: toMessage(`${title}\n\n${detail}`.trim()),
    locations: [{ physicalLocation: { artifactLocation, region } }],
    partialFingerprints: { 'mindmesh/v1': fingerprint },
    ...(replacement !== undefined && { fixes: [{ artifactChanges: [{ artifactLocation, replacements }] }] }),
    properties: { severity: finding.severity, kind, generals, proof: proof?.result, proofAtBase: proof?.atBase },
  };
}

/** In SARIF, `[text](target)` is a link even in plain text, and a model's text must not create one. */
function toMessage(text: string): { readonly text: string } {
  return { text: text.replaceAll('](', '] (') };
}
