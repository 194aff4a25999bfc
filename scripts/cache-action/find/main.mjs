import { appendFileSync, existsSync, readdirSync } from 'node:fs';

const { ACTIONS_CACHE_MODE: mode, GITHUB_OUTPUT: output = '' } = process.env;
// `read` is the default for events such as issue_comment and pull_request_target.
const isWritable = mode !== 'read' && mode !== 'none';

for (const name of ['program', 'results']) {
  const directory = process.env[`INPUT_${name.toUpperCase()}`] ?? '';
  if (!existsSync(directory) || readdirSync(directory).length === 0) continue;
  if (isWritable) appendFileSync(output, `${name}=true\n`);
  else {
    const fix = name === 'program' ? " To start without a build, use a release's tag." : '';
    console.log(`Not caching the ${name}: this job's cache mode is ${mode}.${fix}`);
  }
}
