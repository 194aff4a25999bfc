import { plural } from '#lib/plural.ts';
import type { Checkout } from './checkout.ts';

/** Returns the commit where `head` branched off; undefined if the clone contains none. */
export async function findMergeBase(checkout: Checkout, base: string, head: string): Promise<string | undefined> {
  const found = await checkout.query(['merge-base', base, head]);
  if (found !== undefined || !checkout.isShallow) return found;
  const heads = [head, ...(await listHiddenParents(checkout, head))];
  for (const each of [base, ...(await listHiddenParents(checkout, base))]) {
    const hidden = await checkout.query(['merge-base', each, ...heads]);
    if (hidden !== undefined) return hidden;
  }
  return undefined;
}

/** Git ignores the parents of the oldest commits of a shallow clone, even those that another branch has fetched. */
async function listHiddenParents(checkout: Checkout, tip: string): Promise<string[]> {
  const roots = await checkout.run(['rev-list', '--max-parents=0', tip]);
  const commits = await checkout.run(['cat-file', '--batch'], { input: roots });
  const headers = commits.matchAll(/^\w+ commit \d+\ntree \w+\n((?:parent \w+\n)+)/gm);
  const parents = [...headers].flatMap(([, lines = '']) => lines.match(/[0-9a-f]{40,64}/g) ?? []);
  const present = await checkout.run(['rev-list', '--no-walk', '--ignore-missing', '--stdin'], {
    input: parents.map((sha) => `${sha}\n`).join(''),
  });
  return present.split('\n').slice(0, -1);
}

/** Returns a note if the change contains commits only because a local base branch is behind its remote branch. */
export async function describeStaleBase(
  checkout: Checkout,
  baseName: string,
  baseTip: string,
  head: string,
): Promise<string | undefined> {
  const findName = (form: string, ref: string) => checkout.query(['rev-parse', '--verify', '--quiet', form, ref]);
  const branch = /^refs\/heads\/(.+)$/.exec((await findName('--symbolic-full-name', baseName)) ?? '')?.[1];
  if (branch === undefined) return undefined;
  const upstream =
    (await findName('--abbrev-ref', `${branch}@{upstream}`)) ??
    (await findName('--abbrev-ref', `refs/remotes/origin/${branch}`));
  const shared = upstream && (await checkout.query(['merge-base', upstream, head]));
  const count = shared ? Number(await checkout.run(['rev-list', '--count', shared, `^${baseTip}`])) : 0;
  if (count === 0) return undefined;
  return `${baseName} is behind ${upstream}, so this review includes ${plural(count, 'commit')} that ${upstream} already has. Use --base ${upstream}.`;
}
