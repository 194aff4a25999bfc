import * as z from 'zod';
import type { Source } from '#protocols/names.ts';
import type { ToolsConfig } from './node-tools.ts';
import type { Secret } from './secret.ts';
import type { Section } from './section.ts';
import { alertsSection } from './sections/alerts.ts';
import { approvalsSection } from './sections/approvals.ts';
import { borderSection } from './sections/border.ts';
import { definitionsSection } from './sections/definitions.ts';
import { effectsSection } from './sections/effects.ts';
import { embeddingsSection } from './sections/embeddings.ts';
import { endpointsSection } from './sections/endpoints.ts';
import { generalsSection } from './sections/generals.ts';
import { giteaSection } from './sections/gitea.ts';
import { githubSection } from './sections/github.ts';
import { httpSection } from './sections/http.ts';
import { ingestSection } from './sections/ingest.ts';
import { issuesSection } from './sections/issues.ts';
import { jobsSection } from './sections/jobs.ts';
import { logSection } from './sections/log.ts';
import { meshSection } from './sections/mesh.ts';
import { modelSection } from './sections/model.ts';
import { nodeSection } from './sections/node.ts';
import { discordSection, gitSection, noticesSection, slackSection } from './sections/notices.ts';
import { orgSection } from './sections/org.ts';
import { overlaySection } from './sections/overlay.ts';
import { reviewsSection } from './sections/reviews.ts';
import { routesSection, routingSection } from './sections/routes.ts';
import { runsSection } from './sections/runs.ts';
import { sandboxSection } from './sections/sandbox.ts';
import { toolsSection } from './sections/tools.ts';

/** The sections of `mindmesh.yaml`, in the order of the documentation. */
export const SECTIONS: readonly Section[] = [
  nodeSection,
  meshSection,
  overlaySection,
  orgSection,
  borderSection,
  httpSection,
  ingestSection,
  routesSection,
  routingSection,
  reviewsSection,
  alertsSection,
  generalsSection,
  definitionsSection,
  modelSection,
  embeddingsSection,
  toolsSection,
  endpointsSection,
  noticesSection,
  slackSection,
  discordSection,
  gitSection,
  githubSection,
  giteaSection,
  effectsSection,
  issuesSection,
  approvalsSection,
  sandboxSection,
  jobsSection,
  runsSection,
  logSection,
];

export const SettingsSchema = z.strictObject({
  node: nodeSection.schema,
  mesh: meshSection.schema,
  overlay: overlaySection.schema,
  org: orgSection.schema,
  border: borderSection.schema,
  http: httpSection.schema,
  ingest: ingestSection.schema,
  routes: routesSection.schema,
  routing: routingSection.schema,
  reviews: reviewsSection.schema,
  alerts: alertsSection.schema,
  generals: generalsSection.schema,
  definitions: definitionsSection.schema,
  model: modelSection.schema,
  embeddings: embeddingsSection.schema,
  tools: toolsSection.schema,
  endpoints: endpointsSection.schema,
  notices: noticesSection.schema,
  slack: slackSection.schema,
  discord: discordSection.schema,
  git: gitSection.schema,
  github: githubSection.schema,
  gitea: giteaSection.schema,
  effects: effectsSection.schema,
  issues: issuesSection.schema,
  approvals: approvalsSection.schema,
  sandbox: sandboxSection.schema,
  jobs: jobsSection.schema,
  runs: runsSection.schema,
  log: logSection.schema,
});

/** The merged and validated layers; secrets are still references. */
export type ValidatedSettings = z.output<typeof SettingsSchema>;

/**
 * The configuration before secrets are read, for commands that do not start a daemon. Durations are milliseconds,
 * sizes bytes and paths absolute. `http.port` has become the port of a role.
 */
export interface Settings extends Omit<ValidatedSettings, 'node' | 'org' | 'http' | 'model'> {
  readonly node: ValidatedSettings['node'] & { readonly name: string };
  readonly org: ValidatedSettings['org'] & { readonly issuerFile: string };
  readonly model: ValidatedSettings['model'] & { readonly name: string };
  readonly http: Omit<ValidatedSettings['http'], 'port'>;
}

/** The configuration of a daemon: the settings with all secrets read. */
export interface Config
  extends Omit<
    Settings,
    | 'mesh'
    | 'overlay'
    | 'ingest'
    | 'model'
    | 'embeddings'
    | 'tools'
    | 'endpoints'
    | 'slack'
    | 'discord'
    | 'github'
    | 'gitea'
  > {
  readonly mesh: Omit<Settings['mesh'], 'secret'> & { readonly secret?: Secret };
  readonly overlay: Omit<Settings['overlay'], 'apiKey'> & { readonly apiKey?: Secret };
  readonly ingest: Omit<Settings['ingest'], Source> & {
    readonly [S in Source]: Omit<Settings['ingest'][S], 'secrets'> & { readonly secrets: readonly Secret[] };
  };
  readonly model: Omit<Settings['model'], 'apiKey' | 'providers'> & {
    readonly apiKey?: Secret;
    readonly providers: readonly (Omit<Settings['model']['providers'][number], 'apiKey'> & {
      readonly apiKey?: Secret;
    })[];
  };
  readonly embeddings: Omit<Settings['embeddings'], 'apiKey'> & { readonly apiKey?: Secret };
  readonly slack: Omit<Settings['slack'], 'token' | 'appToken'> & {
    readonly token?: Secret;
    readonly appToken?: Secret;
  };
  readonly tools: ToolsConfig;
  readonly endpoints: readonly (Omit<Settings['endpoints'][number], 'token'> & { readonly token?: Secret })[];
  readonly discord: Omit<Settings['discord'], 'token'> & { readonly token?: Secret };
  readonly gitea: Omit<Settings['gitea'], 'token'> & { readonly token?: Secret };
  readonly github: Omit<Settings['github'], 'token' | 'app'> & {
    readonly token?: Secret;
    readonly app?: Omit<NonNullable<Settings['github']['app']>, 'privateKey'> & { readonly privateKey: Secret };
  };
}
