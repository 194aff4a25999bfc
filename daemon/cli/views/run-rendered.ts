import type { RunRendered } from '../../../protocols/api/run.ts';
import { clean } from '../output/clean.ts';
import type { Display, Rendering } from '../output/rendering.ts';

const WHERE = { kubernetes: 'a Kubernetes Job', node: 'a process of the node' } as const;

/** Renders each part below its name: files as they are, objects as `kubectl` takes them. */
export const runRenderedRendering: Rendering<RunRendered> = {
  names: ({ files }) => Object.keys(files),
  table: ({ branch, host, files, env, gitSecrets, manifests }, { paint }) => {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const secrets = gitSecrets.length === 0 ? '' : `, with the Secrets ${gitSecrets.join(', ')} for git`;
    return [
      `Nothing was started. The agent would work in ${WHERE[host]}${clean(secrets)}, and write to ${clean(branch)}.\n`,
      ...Object.entries(files).map(([name, text]) => part(`/config/${name}`, text, paint)),
      part('variables', variables.join('\n'), paint),
      ...manifests.map((manifest) => part(manifest.kind, JSON.stringify(manifest, null, 2), paint)),
    ].join('\n');
  },
};

function part(name: string, text: string, paint: Display['paint']): string {
  return `${paint.bold(`==> ${clean(name)} <==`)}\n${clean(text.trimEnd(), '\n\t')}\n`;
}
