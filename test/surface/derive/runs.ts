import { type RunSettings, renderRun } from '../../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../../daemon/adapters/templates/templates.ts';
import { type RunTask, RunTaskSchema } from '../../../protocols/work/run.ts';
import { runNamed } from '../../fakes/runs.ts';
import type { Area } from '../area.ts';
import { shapeOfValue } from '../value-shape.ts';

const URLS = { repositoryUrl: 'git@github.com:acme/api.git', docsRepositoryUrl: 'https://github.com/acme/platform' };
const COMMIT = 'a'.repeat(40);

const TASKS: Readonly<Record<'code' | 'docs', unknown>> = {
  code: {
    ...URLS,
    taskId: 7,
    service: 'api',
    githubUser: 'octocat',
    targetBranch: 'main',
    toolConfig: 'advanced',
  },
  docs: {
    repositoryUrl: URLS.repositoryUrl,
    sourceBranch: 'main',
    githubUser: 'octocat',
    pullRequest: { number: 12, title: 'Rename', body: '', base: COMMIT, head: COMMIT },
  },
};

/** What templates, scripts and images of coding agents receive (`jobs.templatesDir`, `jobs.image`). */
export function runsArea(): Area {
  const shipped = loadTemplates();
  const runs = Object.entries(TASKS).map(([kind, spec]) => {
    const task: RunTask = RunTaskSchema.parse({ kind, spec });
    const settings: RunSettings = {
      run: runNamed('surface'),
      branch: 'feature/task-7-implementation',
      commitEmail: 'octocat@users.noreply.github.com',
      agent: 'claude',
      model: 'opus',
      gatewayUrl: 'http://gateway:8091',
      toolsUrl: 'http://tools:3000/mcp',
    };
    let variables: unknown;
    const render = (name: string, context: Readonly<Record<string, unknown>>) => {
      variables = context;
      return shipped.render(name, context);
    };
    const { files, env, gitSecrets } = renderRun(task, settings, { templates: { ...shipped, render } });
    return { kind, variables, env, files: Object.keys(files), gitSecrets };
  });
  const output = runs.flatMap(({ kind, variables, env }) => [
    [`${kind} templates`, shapeOfValue(variables)],
    [`${kind} environment`, shapeOfValue(env)],
  ]);
  const facts = runs.map(({ kind, files, gitSecrets }) => [kind, { files, gitSecrets }]);
  return { output: Object.fromEntries(output), facts: Object.fromEntries(facts) };
}
