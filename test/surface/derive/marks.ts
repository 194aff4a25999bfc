import { buildBranchName } from '../../../agents/develop/developer/names.ts';
import { READY_LABEL, UNCLEAR_LABEL } from '../../../agents/develop/tables/development-rule.ts';
import { deriveRunBranch, isRunBranchName } from '../../../agents/runs/run-branch.ts';
import { RESULT_EFFECT } from '../../../agents/runtime/outputs/repeated-findings.ts';
import { effectKey, targetKey } from '../../../protocols/effects/effects.ts';
import { parseEffectKey, parseHops, withMarker } from '../../../protocols/effects/marker.ts';
import { buildEventId, buildSlotId } from '../../../protocols/ids.ts';
import { RESERVED_LABELS } from '../../../protocols/manifest.ts';
import { deriveRunId, type RunTask } from '../../../protocols/work/run.ts';
import { parseCommands } from '../../../roles/policy/commands.ts';
import { issueTextHash } from '../../../roles/policy/text-hash.ts';
import { PULL_REQUEST_EFFECT } from '../../../roles/replica/tables/developed-pulls.ts';
import type { Area } from '../area.ts';
import type { Fact } from '../breaks.ts';

const EVENT = buildEventId('github', '72d3162e-cc78-11e3-81ab-4c9367dc0958');
const SLOT = buildSlotId('developer-general');

/**
 * Marks by which the mesh recognises its own work at GitHub, and commands that people write there: examples with their
 * results.
 */
export function marksArea(): Area {
  return {
    facts: {
      keys: {
        effect: effectKey(EVENT, SLOT),
        result: effectKey(EVENT, SLOT, RESULT_EFFECT),
        pullRequest: effectKey(EVENT, SLOT, PULL_REQUEST_EFFECT),
        standing: targetKey({ repository: 'acme/api', number: 7 }, 'checks'),
        run: deriveRunId(EVENT, SLOT),
        text: issueTextHash({ title: 'Retry limits', body: 'Three are enough.\r\nMore are not.' }),
      },
      marker: markerFacts(),
      labels: { ready: READY_LABEL, unclear: UNCLEAR_LABEL, reserved: RESERVED_LABELS },
      branches: branchFacts(),
      // As text, because there must not be a single additional match.
      comments: Object.fromEntries(COMMENTS.map((text) => [text, JSON.stringify(parseCommands(text))])),
    },
  };
}

function markerFacts(): Fact {
  const key = effectKey(EVENT, SLOT);
  const released = `A comment.\n\n<!-- mindmesh:hops=2 key=${key} -->`;
  return {
    written: withMarker('A comment.', { hops: 2, key }),
    key: parseEffectKey(released) ?? null,
    hops: parseHops(released),
  };
}

function branchFacts(): Fact {
  const at = '2026-11-21T13:41:50Z';
  const about = { number: 7, title: 'Retry limits: three are enough' };
  return {
    development: buildBranchName({ kind: 'feature', ...about }),
    second: buildBranchName({ kind: 'bugfix', ...about, earlier: 1 }),
    task: deriveRunBranch({ kind: 'code', spec: { taskId: 7 } } as RunTask, at),
    issue: deriveRunBranch({ kind: 'code', spec: { taskId: 7, issue: {} } } as RunTask, at),
    docs: deriveRunBranch({ kind: 'docs', spec: {} } as RunTask, at),
    isIssue: isRunBranchName('issue', 'feature/issue-7-implementation'),
    isDocs: isRunBranchName('docs', 'docs-generation-20261121-134150'),
  };
}

const COMMENTS = [
  '/mindmesh ok',
  '/mindmesh ok 1f0c9a2',
  '/mindmesh deny 1f0c9a2 too broad',
  '/mindmesh deny not now',
  '/mindmesh pause',
  '/mindmesh resume',
  '/mindmesh cancel',
  '/mindmesh steer keep the public API as it is',
  'Looks good.\n/mindmesh ok',
  // None of these is a command.
  '/mindmesh ok with it',
  '> /mindmesh ok',
  '```\n/mindmesh ok\n```',
];
