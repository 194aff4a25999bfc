// `mindmesh review` as a hook of https://pre-commit.com.

import { devNull } from 'node:os';
import type { LocalReviewView } from '#protocols/api/review.ts';
import { type Args, getString, isOn } from '../../args.ts';
import type { Terminal } from '../../terminal.ts';

const NOTHING_STAGED_NOTE =
  'The hook reviews changes, so --all-files and --files have no effect on it. To review commits, run `pre-commit run --from-ref origin/main --to-ref HEAD`.';

/** Adds the options that `--pre-commit` stands for. */
export function expandHookArgs(args: Args, env: Terminal['env']): Args {
  if (!isOn(args, 'pre-commit')) return args;
  // Without a named file, a mindmesh.yaml in the repository would stop every commit.
  const config = getString(args, 'config') ?? (env.MINDMESH_CONFIG || devNull);
  // Set by `pre-commit run --from-ref`, and before a push.
  const { PRE_COMMIT_FROM_REF: base, PRE_COMMIT_TO_REF: head } = env;
  const hasOwnTarget =
    isOn(args, 'staged') || ['url', 'base', 'head'].some((name) => getString(args, name) !== undefined);
  const isRange = base && head && !hasOwnTarget;
  return { ...args, config, ...(isRange ? { staged: false, base, head } : { staged: true }) };
}

/** pre-commit does not report `--all-files` to a hook, and prints "Passed" for a run that had nothing to review. */
export function explainEmptyHookRun(view: LocalReviewView, args: Args, env: Terminal['env']): LocalReviewView {
  // git sets this for its hooks, and a commit may be empty, as with --amend.
  const isCommit = env.GIT_INDEX_FILE !== undefined;
  if (!isOn(args, 'pre-commit') || !isOn(args, 'staged') || isCommit || view.change.files > 0) return view;
  return { ...view, verdict: 'Nothing was reviewed, because no change is staged.', notes: [NOTHING_STAGED_NOTE] };
}
