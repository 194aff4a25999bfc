import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import { gradeProof, labelProof } from '#protocols/display/proof-text.ts';
import type { Proof } from '#protocols/work/proof.ts';
import { type Analysis, createNoteAnalysis, NO_USAGE } from '#roles/general/workflow/analysis.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderInline } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { addUsage } from '../../runtime/loop/transcript.ts';
import type { Claim } from '../state.ts';

/** How a task ended. */
export interface ProofReport {
  readonly claims: readonly Claim[];
  readonly proofs: readonly Proof[];
  /** Why claims have no proof; follows "because". */
  readonly obstacle?: string;
}

const MAX_SUMMARY_CHARS = 2_000;
const IF_UNWANTED =
  'If the observed behaviour is unwanted, a maintainer can comment `/mindmesh fix` in the thread of its finding.';

/** An edit of a remark notifies nobody, so a person who asked also gets this reply. */
export function formatReport(report: ProofReport, redact: Redact): string {
  const sentences = listSentences(report, (text) => renderInline(text, redact));
  const hasObserved = report.proofs.some((proof) => gradeProof(proof) === 'observed');
  return joinBlocks([...sentences, formatNextStep(report), hasObserved ? IF_UNWANTED : '']);
}

function formatNextStep({ proofs }: ProofReport): string {
  const tests = proofs.flatMap(({ result, test }) => (result === 'reproduced' && test ? [test] : []));
  if (tests.length === 0) return '';
  const [place, them] =
    tests.length === 1
      ? ['The test is shown with its finding.', 'it']
      : ['The tests are shown with their findings.', 'them'];
  // An altered test cannot be applied again.
  if (tests.some(({ isAltered }) => isAltered)) return place;
  return `${place} A maintainer can comment \`/mindmesh fix\` to get a fix that includes ${them}.`;
}

export function toProofAnalysis(report: ProofReport): Analysis {
  const note = createNoteAnalysis(truncate(listSentences(report, String).join(' '), MAX_SUMMARY_CHARS));
  const model = report.proofs.findLast((each) => each.model !== undefined)?.model;
  const usage = report.proofs.reduce((sum, each) => addUsage(sum, each.usage ?? NO_USAGE), NO_USAGE);
  return model === undefined ? note : { ...note, engine: 'model', model, usage };
}

function listSentences({ claims, proofs, obstacle }: ProofReport, render: (text: string) => string): string[] {
  const results = proofs.map((proof) => {
    const { remark, head, reason } = proof;
    const label = labelProof(proof).replace(/^./, (first) => first.toUpperCase());
    const title = claims.find(({ id }) => id === remark)?.title.replace(/\.$/, '');
    return `${label} at \`${head.slice(0, 7)}\`: ${render(`${title}. ${reason}`.trim())}`;
  });
  if (obstacle === undefined) return results;
  const skipped = `Skipped ${plural(claims.length - proofs.length, 'finding')}`;
  return [...results, `${proofs.length === 0 ? 'Nothing was proved' : skipped}, because ${obstacle}.`];
}
