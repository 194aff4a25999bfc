import { hash } from 'node:crypto';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';

export type Texts = Readonly<Record<string, string>>;

const PACKAGES = join(import.meta.dirname, '../../node_modules');
const MIN_BYTES = 200;
const MAX_BYTES = 32 * 1_024;
/** A test runner would start these, and a review would skip the others. */
const UNWANTED_PATH = /test|spec|\.min\.|generated/i;
const MINIFIED = /[^\n]{1000}/;
const KEY_NAMES = ['DB_PASSWORD', 'API_KEY', 'SESSION_SECRET', 'SMTP_PASSWORD', 'QUEUE_TOKEN'];

/**
 * Returns source files that other people wrote: a fixed sample of the installed packages, which no optimisation was
 * tuned to. A smaller sample is the start of a larger one.
 */
export function sampleSources(count: number): Texts {
  const paths = globSync('**/*.{js,mjs,cjs,ts,md}', { cwd: PACKAGES })
    .filter((path) => !UNWANTED_PATH.test(path))
    .map((path) => ({ path, order: hash('sha1', path) }))
    .sort((a, b) => (a.order < b.order ? -1 : 1));
  const files = new Map<string, string>();
  for (const { path } of paths) {
    if (files.size === count) return Object.fromEntries(files);
    const stats = statSync(join(PACKAGES, path));
    if (!stats.isFile() || stats.size < MIN_BYTES || stats.size > MAX_BYTES) continue;
    const text = readFileSync(join(PACKAGES, path), 'utf8');
    if (!MINIFIED.test(text))
      files.set(`packages/${path.replace(/\b(?:node_modules|dist|build|vendor)\//g, 'src/')}`, text);
  }
  throw new Error(`The installed packages have only ${files.size} source files, not ${count}.`);
}

/** Returns the first files, each with one more line in its middle. */
export function editFiles(files: Texts, count: number, line: string): Texts {
  const edit = (text: string) => {
    const lines = text.split('\n');
    return lines.toSpliced(lines.length >> 1, 0, line).join('\n');
  };
  const chosen = Object.entries(files).slice(0, count);
  return Object.fromEntries(chosen.map(([path, text]) => [path, edit(text)]));
}

/** Returns new files that consist of the given ones, cut into equal parts. */
export function recutFiles(files: Texts, count: number, chars: number): Texts {
  const all = Object.values(files).join('\n');
  const cut = (at: number) =>
    `${all
      .slice((at * chars) % (all.length - chars))
      .slice(0, chars)
      .toWellFormed()}\n`;
  return Object.fromEntries(Array.from({ length: count }, (_, at) => [`added/part${at >> 6}/file${at}.js`, cut(at)]));
}

/** Returns key files as a repository of deployments has them: an `.env`, a Secret and Terraform's variables in turn. */
export function buildKeyFiles(directory: string, count: number): Texts {
  const build = (at: number): readonly [path: string, text: string] => {
    const join = (format: (name: string, key: string) => string) =>
      KEY_NAMES.map((name) => `${format(name, hash('sha256', `${directory} ${at} ${name}`, 'base64url'))}\n`).join('');
    const path = `${directory}/service${at}`;
    if (at % 3 === 0) return [`${path}/.env`, `PORT=8080\nHOST=service${at}\n${join((name, key) => `${name}=${key}`)}`];
    if (at % 3 === 1)
      return [`${path}/prod.tfvars`, `region = "eu-west-1"\n${join((name, key) => `${name} = "${key}"`)}`];
    const head = `apiVersion: v1\nkind: Secret\nmetadata:\n  name: service${at}\ndata:\n`;
    return [`${path}/keys.yaml`, head + join((name, key) => `  ${name}: ${btoa(key)}`)];
  };
  return Object.fromEntries(Array.from({ length: count }, (_, at) => build(at)));
}
