import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Result } from '#protocols/work/result.ts';
import { count } from '../../parts/format.ts';
import { Markdown } from '../../parts/markdown.tsx';
import { Prose, Text } from '../../parts/text.tsx';

/** The rest of a diagnosis, after its first sentence. */
export function Evidence({ cause, result }: { readonly cause: string; readonly result: Result }) {
  const { answer, general, cluster, caveats = [], isFromLeads, change, incomplete } = result;
  // The summary includes the verdict on changes, which has its own section.
  const text = answer.summary.replace(change ? formatChangeVerdict(change) : '', '').trim();
  const gap = incomplete && !isFromLeads && `The diagnosis is partial, because ${formatCause(incomplete)}.`;
  return (
    <>
      <h2>Evidence</h2>
      <Markdown>
        {[text.startsWith(cause) ? text.slice(cause.length) : text, gap, ...caveats].filter(Boolean).join('\n\n')}
      </Markdown>
      {answer.findings.map(({ title, where, detail }, at) => (
        <section key={at} class="card evidence">
          <h3>
            <Text>{title}</Text>
          </h3>
          {where && (
            <small class="quiet">
              <Text>{where}</Text>
            </small>
          )}
          {/* The evidence of a lead is lines of logs and events, not Markdown. */}
          {isFromLeads ? (
            detail.split('\n').map((line, at) => <Prose key={at}>{line}</Prose>)
          ) : (
            <Markdown>{detail}</Markdown>
          )}
        </section>
      ))}
      <p class="quiet">
        <small>
          <Text>{`From ${general} in ${cluster}.${answer.omitted ? ` ${count(answer.omitted, 'more finding')} did not fit.` : ''}`}</Text>
        </small>
      </p>
    </>
  );
}
