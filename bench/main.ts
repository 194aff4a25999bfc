// npm run bench -- CASE [options]; lists the cases if none is given
import { withUsage } from '../scripts/shared/with-usage.ts';
import { CASES, type CaseName, isCase } from './cases.ts';
import { thisMachine } from './machine.ts';
import { type BenchOptions, OPTIONS_HELP, parseOptions } from './options.ts';
import { keepReport } from './report/keep-report.ts';
import { InputError } from './reviews/input-error.ts';

const USAGE = `usage: npm run bench -- CASE [options]

${Object.entries({ ...CASES, all: { about: 'all of them, one after the other; reviews only with --pulls' } })
  .map(([name, { about }]) => `  ${name.padEnd(10)} ${about}`)
  .join('\n')}

${OPTIONS_HELP}`;

process.exitCode = await withUsage(USAGE, () => main(process.argv.slice(2)).catch(reportInputError));

async function main(args: string[]): Promise<number> {
  const { names, options } = parseOptions(args);
  const [name = '', ...more] = names;
  if (more.length > 0 || (name !== 'all' && !isCase(name))) {
    console.error(USAGE);
    return 2;
  }
  const hasInput = (each: CaseName) => each !== 'reviews' || options.reviews.pullsFile !== undefined;
  const wanted = isCase(name) ? [name] : Object.keys(CASES).filter(isCase).filter(hasInput);
  const failures: string[] = [];
  for (const each of wanted) failures.push(...(await measure(each, options)));
  for (const failure of failures) console.error(failure);
  return failures.length === 0 ? 0 : 1;
}

/** @returns the exit code */
function reportInputError(error: unknown): number {
  if (!(error instanceof InputError)) throw error;
  console.error(error.message);
  return 2;
}

/** @returns what the case found to be wrong */
async function measure(name: CaseName, options: BenchOptions): Promise<readonly string[]> {
  const machine = thisMachine();
  const report = { ...(await CASES[name].run(options)), machine };
  console.log(options.json ? JSON.stringify(report) : JSON.stringify(report, null, 2));
  if (options.write) await keepReport(name, report);
  return 'failures' in report ? report.failures : [];
}
