import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import { BORDER_LIMITS } from '#protocols/orgs/border.ts';
import { orgUsageAccount } from '#protocols/orgs/lent-work.ts';
import type { LentRunEnd } from '#protocols/records/run-records.ts';
import type { Workflow } from '#roles/general/workflow/workflow.ts';
import { LentTexts } from '#roles/replica/queries/lent-texts.ts';
import { getTaskUsage } from '#roles/replica/tables/usage.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { loadLentRunEnd } from '../queries/lent-run-end.ts';
import { createRunWorkflow } from './awaited-run.ts';

const NO_CHANGE = 'The coding agent changed nothing.';
const UNTESTED = 'No tests were run on the patch. Any statements about tests are the coding agent’s own.';
const TOO_LARGE = `The patch exceeds ${BORDER_LIMITS.patchBytes / 1024} KiB and was not sent. Split the issue.`;

/** Whether a coding agent of this org does the work: on issues only. */
export function isLentRun(general: string, { data: { lentTo, issue } }: MeshEvent): boolean {
  return hasTrait(general, 'develops') && lentTo?.runs === true && issue !== undefined;
}

/**
 * Runs a coding agent of this org for another org (W7). The request names neither repository nor text: both come from
 * the event and from that org when the job begins. The answer is a patch.
 */
export function createLentRun(parts: DevelopmentParts): Workflow<number> {
  return createRunWorkflow(
    {
      request: async ({ event }) => {
        const { org = '', task = '' } = event.data.lentTo ?? {};
        const repository = orgUsageAccount(org);
        const cluster = parts.homeOf(repository);
        return { kind: 'code', repository, branches: [`mindmesh/${task}`], cluster, trust: 'stranger' };
      },
      conclude: async (row, _, { event, assignment }) => {
        const { left, patch } = (await loadRunEnd(event, assignment.slot, parts)) ?? {};
        const { promptTokens = 0, completionTokens = 0, costNanoUsd = 0 } = getTaskUsage(row, parts.tables) ?? {};
        const isTooLarge = patch !== undefined && patch.length > BORDER_LIMITS.patchBytes;
        const summary = left?.body || (patch === undefined ? NO_CHANGE : 'The coding agent produced a patch.');
        const recommendations = patch === undefined ? [] : [isTooLarge ? TOO_LARGE : UNTESTED];
        return {
          answer: { summary, findings: [], recommendations, confidence: 1 },
          engine: 'model',
          agent: left?.agent ?? 'of the run',
          ...(left?.model && { model: left.model }),
          usage: { promptTokens, completionTokens, costUsd: costNanoUsd / 1e9 },
        };
      },
    },
    parts,
  );
}

async function loadRunEnd(
  event: MeshEvent,
  slot: Parameters<typeof loadLentRunEnd>[1],
  { blobs, journal, tables, runtime }: DevelopmentParts,
): Promise<LentRunEnd | undefined> {
  if (blobs === undefined) return undefined;
  const texts = new LentTexts({ blobs, tables, runtime });
  return loadLentRunEnd(event, slot, { journal, tables, blobs, texts });
}
