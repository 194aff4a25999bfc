import assert from 'node:assert/strict';
import { readFailedChecks, shortenFailedChecks } from '../../agents/develop/checks/failed-checks.ts';
import { formatPullFeedback } from '../../agents/develop/developer/pull/prompt.ts';
import { formatDocuments } from '../../agents/repository/briefing/document.ts';
import { getDocumentChars } from '../../agents/review/default-workflow/prompt.ts';
import { limitJobLogs } from '../../daemon/adapters/forges/shared/job-log-limit.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import type { CheckRef, Forge } from '../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';

/** Passes a log with timestamps through the download that both forges use. */
export async function downloadLog(log: string): Promise<string> {
  const bytes = Buffer.from(`\uFEFF${log.replaceAll(/^/gm, '2026-01-02T03:04:05.1234567Z ')}`);
  const chunks = Array.from({ length: bytes.length / 9_999 + 1 }, (_, i) => bytes.subarray(i * 9_999, (i + 1) * 9_999));
  return (await limitJobLogs(async () => new Response(ReadableStream.from(chunks)))('/actions/jobs/1/logs')).text();
}

/** Describes failed jobs with these logs, which are named `job0`, `job1` and so on. */
export function readFailedJobs(
  logs: readonly (string | undefined)[],
  summary?: string,
  files: Record<string, string> = {},
) {
  const forge: Forge = Object.assign(new MemoryForge({ files }), {
    checkOutput: async ({ name }: CheckRef) => {
      const log = logs[Number(name.slice(3))];
      return { text: '', annotations: [], log: log && (await downloadLog(log)) };
    },
  });
  const failed = logs.map(
    (_, i) => ({ name: `job${i}`, status: 'completed', conclusion: 'failure', summary }) as const,
  );
  const context = { event: pullRequestEvent(), signal: new AbortController().signal };
  const at = { repository: 'acme/app', head: { sha: 'a'.repeat(40) } };
  return readFailedChecks(failed, at, context, { forge, reviewDefaults: NO_REVIEW_DEFAULTS, redact: maskSecrets });
}

/** Checks the explainer's document for small and large context windows, and the prompt of a repair. */
export function assertInPrompts(text: string, expected: readonly string[]): void {
  const document = { heading: 'Failed jobs:', label: 'CHECKS', text, shorten: shortenFailedChecks };
  const review = { number: 1, generationId: '', paths: [], remarks: [], checks: text };
  for (const maxChars of [6_000, 24_000, 200_000].map(getDocumentChars)) {
    const explanation = formatDocuments([document], maxChars);
    const repair = formatPullFeedback(review, { redact: maskSecrets, repository: 'acme/app' }, maxChars + 1_000);
    assert.ok(explanation.length <= maxChars);
    for (const prompt of [explanation, repair])
      assert.deepEqual(
        expected.filter((each) => !prompt.includes(each)),
        [],
        prompt,
      );
  }
}
