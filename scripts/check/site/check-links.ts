// The second half of npm run docs: fails if the built site, or a reference to it in the source, has a dead link.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runProgram } from '../../shared/run-program.ts';
import { SiteLinks } from './links.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const SITE = join(ROOT, 'site/dist');
/** Tests and the cases of generals name files of made-up repositories. */
const CITING_FILES = [':!docs', ':!test', ':!templates/generals/*.json'];

const files = readdirSync(SITE, { recursive: true, encoding: 'utf8' }).map((path) => {
  const html = path.endsWith('.html') ? readFileSync(join(SITE, path), 'utf8') : undefined;
  return [path.replaceAll('\\', '/'), html] as const;
});
const site = new SiteLinks(new Map(files));

const lines = runProgram('git', ['grep', '-In', '--untracked', 'docs/', '--', ...CITING_FILES], { cwd: ROOT });
const citations = lines.split('\n').flatMap((line) => {
  const place = line.split(':', 2).join(':');
  return site.findDeadCitations(line).map((citation) => `${place}: ${citation}`);
});

const dead = [...site.findDeadLinks(process.env.DOCS_BASE ?? '/'), ...citations];
if (dead.length === 0) {
  console.log('docs: the site is in site/dist, and has no dead link. View it with `npm run docs:preview`.');
} else {
  console.error(
    `docs: these links lead to no page or heading. Correct them, or restore their target:\n${dead.join('\n')}`,
  );
  process.exitCode = 1;
}
