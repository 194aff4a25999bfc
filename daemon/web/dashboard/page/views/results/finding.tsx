import type { SubjectFinding } from '#protocols/api/results.ts';
import { describeDismissal } from '#protocols/display/dismissal-text.ts';
import { labelProof, showsBehaviour } from '#protocols/display/proof-text.ts';
import { describeProof, isUnfixed } from '#protocols/display/results-text.ts';
import { sanitizeText } from '../../parts/format.ts';
import { Markdown } from '../../parts/markdown.tsx';
import { SeverityTag } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';

/** A finding with its code. Collapsed when it needs no more action. */
export function FindingCard({ finding }: { readonly finding: SubjectFinding }) {
  const { id, dismissal, severity, title, detail, state, generals, path, line, head, code, codeProblem, proof } =
    finding;
  const place = line === undefined ? path : `${path}:${line}${head ? ` at ${head.slice(0, 7)}` : ''}`;
  return (
    <details class="card finding" open={isUnfixed(finding)}>
      <summary>
        <SeverityTag is={severity} />{' '}
        <strong>
          <Text>{title}</Text>
        </strong>{' '}
        {proof && showsBehaviour(proof) && <State is={labelProof(proof)} />} <State is={state} />
        {dismissal && (
          <small class="quiet">
            {' '}
            <Text>{describeDismissal(dismissal)}</Text>
          </small>
        )}
      </summary>
      <p class="quiet">
        <small>
          <Text>{[place, generals.join(', '), id].filter(Boolean).join(' · ')}</Text>
        </small>
      </p>
      {code && (
        <ol class="code" start={code.firstLine}>
          {code.lines.map((text, index) => (
            <li key={index} aria-current={code.firstLine + index === line ? 'location' : undefined}>
              <code>{sanitizeText(text)}</code>
            </li>
          ))}
        </ol>
      )}
      {codeProblem && (
        <p class="quiet">
          Cannot show the code: <Text>{codeProblem}</Text>.
        </p>
      )}
      <Markdown>{detail}</Markdown>
      {proof && <Markdown>{describeProof(proof)}</Markdown>}
    </details>
  );
}
