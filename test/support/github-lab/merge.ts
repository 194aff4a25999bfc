import { ACCOUNTS } from './accounts.ts';
import type { BareRepository } from './bare-repository.ts';
import { personOf } from './git-objects.ts';
import type { Mergeability } from './mergeability.ts';
import type { LabParts } from './proxy.ts';
import { numberOf, type Pulls, type Shas } from './pulls.ts';
import { type Answer, type Ask, isJson, LabProblem, ok, type Routes, textOf, writerOf } from './router.ts';

/** https://docs.github.com/issues/tracking-your-work-with-issues/linking-a-pull-request-to-an-issue */
const CLOSES = /\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):?\s+#(\d+)/gi;

/**
 * Gap: `emulate` merges in its own git, answers 422 to every problem, and does not close the issues that the text
 * closes.
 * https://docs.github.com/rest/pulls/pulls#merge-a-pull-request: 405 if it cannot be merged, 409 if the head has
 * changed.
 */
export function mergeRoutes(lab: LabParts, pulls: Pulls, mergeability: Mergeability): Routes {
  return {
    'PUT /repos/{owner}/{repo}/pulls/{pull_number}/merge': (ask) => {
      mergeability.refuseMerge();
      const merging = lab.repository(ask.repository).exclusively(() => merge(lab, pulls, ask));
      lab.deliveries.hold(merging);
      return merging;
    },
    'PUT /repos/{owner}/{repo}/pulls/{pull_number}/update-branch': (ask) =>
      lab.repository(ask.repository).exclusively(() => updateBranch(lab, pulls, ask)),
  };
}

async function merge(lab: LabParts, pulls: Pulls, ask: Ask): Promise<Answer> {
  const by = writerOf(ask);
  const number = numberOf(ask);
  const of = lab.repository(ask.repository);
  const path = `/repos/${of.name}/pulls/${number}`;
  const { json: pull } = await lab.emulate(by, 'GET', path);
  if (!isJson(pull) || pull.state !== 'open') throw new LabProblem(405, 'Pull Request is not mergeable');
  if (pull.draft === true) throw new LabProblem(405, 'Pull Request is still a draft');
  const shas = await pulls.shas(of.name, number);
  if (typeof ask.body.sha === 'string' && ask.body.sha !== shas.head) {
    throw new LabProblem(409, 'Head branch was modified. Review and try the merge again.');
  }
  const sha = await commitOf(
    lab,
    ask,
    shas,
    `Merge pull request #${number} from ${of.name.split('/')[0]}/${pulls.of(of.name, number).headRef}`,
  );
  const answer = await lab.emulate(by, 'PUT', `${path}/merge`, {});
  if (answer.status !== 200) return answer;
  await pulls.close(of.name, number, sha);
  const ref = `refs/heads/${pulls.of(of.name, number).baseRef}`;
  await of.moveRef(ref, sha, shas.base);
  await lab.moved(of, by, [{ ref, before: shas.base, after: sha }]);
  for (const [, issue] of textOf(pull.body).matchAll(CLOSES)) {
    // GitHub closes the issue on behalf of the merging account. An App may lack that permission here, so a person does
    // it.
    await lab.emulate(by.isApp ? ACCOUNTS.alice : by, 'PATCH', `/repos/${of.name}/issues/${issue}`, {
      state: 'closed',
      state_reason: 'completed',
    });
  }
  return ok({ sha, merged: true, message: 'Pull Request successfully merged' });
}

/** https://docs.github.com/rest/pulls/pulls#update-a-pull-request-branch */
async function updateBranch(lab: LabParts, pulls: Pulls, ask: Ask): Promise<Answer> {
  const of = lab.repository(ask.repository);
  const { headRef, baseRef } = pulls.of(of.name, numberOf(ask));
  const { head, base } = await pulls.shas(of.name, numberOf(ask));
  if (await of.isAncestor(base, head)) throw new LabProblem(422, 'There are no new commits on the base branch.');
  const after = await commitOf(lab, ask, { head: base, base: head }, `Merge branch '${baseRef}' into ${headRef}`);
  const ref = `refs/heads/${headRef}`;
  await of.moveRef(ref, after, head);
  await lab.moved(of, writerOf(ask), [{ ref, before: head, after }]);
  return ok({ message: 'Updating pull request branch.' }, 202);
}

async function commitOf(lab: LabParts, ask: Ask, { head, base }: Shas, subject: string): Promise<string> {
  const of = lab.repository(ask.repository);
  const method = ask.body.merge_method ?? 'merge';
  const tree = await of.text(['merge-tree', '--write-tree', base, head]).catch(() => {
    throw new LabProblem(405, 'Pull Request is not mergeable');
  });
  const { name, email } = personOf(writerOf(ask));
  const who = { GIT_AUTHOR_NAME: name, GIT_AUTHOR_EMAIL: email, GIT_COMMITTER_NAME: name, GIT_COMMITTER_EMAIL: email };
  if (method === 'rebase') return rebase(of, { head, base }, who);
  const message = [textOf(ask.body.commit_title) || subject, textOf(ask.body.commit_message)]
    .filter(Boolean)
    .join('\n\n');
  const parents = method === 'merge' ? ['-p', base, '-p', head] : ['-p', base];
  return of.text(['commit-tree', tree, ...parents, '-m', message], { env: who });
}

/** GitHub always writes new commits, which keep their authors and messages. The lab requires a linear branch. */
async function rebase(of: BareRepository, { head, base }: Shas, committer: Record<string, string>): Promise<string> {
  let tip = base;
  for (const sha of (await of.text(['rev-list', '--reverse', head, `^${base}`])).split('\n')) {
    const fields = await of.text(['log', '-1', '--format=%an%x00%ae%x00%aI%x00%B', sha]);
    const [name = '', email = '', date = '', message = ''] = fields.split('\0');
    const env = { ...committer, GIT_AUTHOR_NAME: name, GIT_AUTHOR_EMAIL: email, GIT_AUTHOR_DATE: date };
    const tree = await of.text(['merge-tree', '--write-tree', base, sha]);
    // A commit that changes nothing is dropped.
    if (tree === (await of.text(['rev-parse', `${tip}^{tree}`]))) continue;
    tip = await of.text(['commit-tree', tree, '-p', tip, '-m', message], { env });
  }
  return tip;
}
