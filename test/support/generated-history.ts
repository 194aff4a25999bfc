import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

/** A file's new content, a replacement in it, or null to remove it. */
type Files = Readonly<Record<string, string | readonly [from: string, to: string] | null>>;

export interface PlantedBug {
  /** The change to review: a commit, or the merge of its branch. */
  readonly culprit: string;
  readonly fix: string;
}

/** Is in the message of every planted fix, and in the code of those that write a line. No culprit contains it. */
export const LATER_MARKER = 'LATER_MARKER_7f3a';

const START_SECONDS = Date.UTC(2026, 0, 1, 12) / 1000;
const DAY_SECONDS = 86_400;

/** A real repository whose commits are one day apart, and have the same hashes in every run. */
export class GeneratedHistory implements Disposable {
  /** Contains `dir`, and has room for clones. */
  readonly root = mkdtempSync(join(tmpdir(), 'mindmesh-history-'));
  readonly dir = join(this.root, 'shop');
  #day = 0;

  constructor() {
    mkdirSync(this.dir);
    this.git(['init', '--quiet', '--initial-branch=main']);
  }

  /** Returns the trimmed output. */
  git(args: readonly string[], input = ''): string {
    const date = `${START_SECONDS + this.#day * DAY_SECONDS} +0000`;
    const env = {
      PATH: process.env.PATH,
      GIT_CONFIG_GLOBAL: '/dev/null',
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_AUTHOR_DATE: date,
      GIT_COMMITTER_DATE: date,
    };
    const settings = ['user.name=Ada', 'user.email=ada@example.org', 'maintenance.auto=false'].flatMap((each) => [
      '-c',
      each,
    ]);
    return execFileSync('git', [...settings, ...args], {
      cwd: this.dir,
      env,
      input,
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  }

  /** Returns the sha. */
  commit(message: string, files: Files = {}): string {
    for (const [path, content] of Object.entries(files)) {
      const file = join(this.dir, path);
      mkdirSync(dirname(file), { recursive: true });
      if (content === null) rmSync(file);
      else writeFileSync(file, typeof content === 'string' ? content : replaceIn(file, ...content));
    }
    this.#day += 1;
    this.git(['add', '--all']);
    this.git(['commit', '--quiet', '--allow-empty', '--message', message]);
    return this.git(['rev-parse', 'HEAD']);
  }

  /** Makes the commits of `work` on a branch, and returns the sha of its merge. */
  merge(message: string, work: () => void): string {
    const target = this.git(['branch', '--show-current']);
    const branch = `${target}-${this.#day}`;
    this.git(['switch', '--quiet', '--create', branch]);
    work();
    this.git(['switch', '--quiet', target]);
    this.git(['merge', '--quiet', '--no-ff', '--no-commit', branch]);
    return this.commit(message);
  }

  /** Reverts a commit with git's own message, followed by the reason. */
  revert(sha: string, reason = ''): string {
    this.git(['revert', '--no-commit', sha]);
    const subject = this.git(['log', '-1', '--format=%s', sha]);
    return this.commit(`Revert "${subject}"\n\nThis reverts commit ${sha}.\n\n${reason}`);
  }

  /** Returns the directory of a clone, made with options such as `--depth=2`. */
  clone(name: string, options: readonly string[] = []): string {
    this.git(['config', 'uploadpack.allowFilter', 'true']);
    this.git(['clone', '--quiet', ...options, `file://${this.dir}`, join(this.root, name)]);
    return join(this.root, name);
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}

function replaceIn(file: string, from: string, to: string): string {
  const text = readFileSync(file, 'utf8');
  if (!text.includes(from)) throw new Error(`${file} does not contain ${from}`);
  return text.replaceAll(from, () => to);
}

/** Returns a function whose lines differ from those of every other, so that git sees no copy. */
export function writeFunction(name: string, result: string): string {
  return [
    `export function ${name}(${name}Input) {`,
    `  const ${name}Items = ${name}Input.items;`,
    `  record('${name}', ${name}Items);`,
    `  return ${result};`,
    '}',
    '',
  ].join('\n');
}

export function writeLines(count: number, name: string): string {
  return Array.from({ length: count }, (_, i) => `${name}(${i});\n`).join('');
}

/**
 * Writes a history with four bugs, and returns them in the order in which a backtest picks them: one in a file that
 * was then renamed, one that its fix names, one that was reverted, and one of a merged branch. Three changes have no fix.
 */
export function plantBugs(history: GeneratedHistory): readonly [PlantedBug, PlantedBug, PlantedBug, PlantedBug] {
  const add = (subject: string, name: string, result: string) =>
    history.commit(subject, { [`src/${name}.js`]: writeFunction(name, result) });
  const fix = (message: string, path: string, from: string, to: string) =>
    history.commit(`${message}\n\n${LATER_MARKER}`, { [path]: [`${from};`, `${to}; // ${LATER_MARKER}`] });

  history.commit('Initial commit', { 'README.md': '# Shop\n', 'src/shop.js': writeFunction('shop', 'shopItems') });
  const renamed = add('Add the last item of a cart', 'last', 'lastItems[lastItems.length]');
  add('Add the size of a cart', 'size', 'sizeItems.length');
  const merged = history.merge('Merge pull request #7 from ada/discounts\n\nAdd discounts', () => {
    add('Add the discount', 'discount', 'discountInput.price * discountInput.percent');
    add('Add coupons', 'coupon', 'couponInput.code.trim()');
  });
  add('Add the first item of a cart', 'first', 'firstItems.at(0)');
  const named = add('Add the tax (#9)', 'tax', 'taxInput.net - taxInput.vat');
  add('Add the names of items', 'names', 'namesItems.map((item) => item.name)');
  const reverted = add('Sort the items by price', 'sorted', 'sortedItems.sort()');
  history.git(['mv', 'src/last.js', 'src/last-item.js']);
  history.commit('Move the last item into its own file');

  const revert = history.revert(reverted, `It sorts prices as text. ${LATER_MARKER}`);
  const taxFix = fix(
    'Add the tax to the price\n\nRegression from #9.',
    'src/tax.js',
    '- taxInput.vat',
    '+ taxInput.vat',
  );
  const discountFix = fix('Fix discounts of 100 times the price', 'src/discount.js', '.percent', '.percent / 100');
  const lastFix = fix('Fix the undefined last item', 'src/last-item.js', '.length]', '.length - 1]');
  return [
    { culprit: renamed, fix: lastFix },
    { culprit: named, fix: taxFix },
    { culprit: reverted, fix: revert },
    { culprit: merged, fix: discountFix },
  ];
}
