import type { RunPreview } from '#protocols/api/run.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

const HOST_LABELS = { kubernetes: 'a Kubernetes Job', node: 'a process of the node' } as const;

/** Renders each part below its name: files verbatim, objects in a form that `kubectl` accepts. */
export const runPreviewRendering: Rendering<RunPreview> = {
  names: ({ files }) => Object.keys(files),
  table: ({ branch, host, files, env, gitSecrets, manifests }, { paint }) => {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
    const secrets = gitSecrets.length === 0 ? '' : `, with the Secrets ${gitSecrets.join(', ')} for git`;
    return [
      `Nothing was started. The agent would work in ${HOST_LABELS[host]}${sanitize(secrets)}, and write to ${sanitize(branch)}.\n`,
      ...Object.entries(files).map(([name, text]) => renderSection(`/config/${name}`, text, paint)),
      renderSection('variables', variables.join('\n'), paint),
      ...manifests.map((manifest) => renderSection(manifest.kind, JSON.stringify(manifest, null, 2), paint)),
    ].join('\n');
  },
};

function renderSection(name: string, text: string, paint: Display['paint']): string {
  return `${paint.bold(`==> ${sanitize(name)} <==`)}\n${sanitize(text.trimEnd(), '\n\t')}\n`;
}
