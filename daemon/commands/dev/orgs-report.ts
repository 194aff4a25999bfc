import { join } from 'node:path';
import { buildDevReport, type DevReport, TO_DEMO } from './report.ts';
import { type OrgsDemoResult, POLICY_FILE_NAME, type TwoOrgs } from './two-orgs.ts';

/** Printed by `--orgs 2 --json` on one line: the first organisation as without `--orgs`, and what the other did. */
export interface OrgsReport extends DevReport {
  /** Policies of both organisations. */
  readonly policies: { readonly acme: string; readonly globex: string };
  /** Absent without sample events. */
  readonly shown?: OrgsDemoResult;
}

export async function buildOrgsReport(
  { acme, globex }: TwoOrgs,
  dir: string,
  shown?: OrgsDemoResult,
): Promise<OrgsReport> {
  const report = await buildDevReport(acme, dir);
  return {
    ...report,
    sockets: { ...report.sockets, ...globex.sockets },
    pids: { ...report.pids, ...globex.pids },
    policies: { acme: join(dir, 'acme', POLICY_FILE_NAME), globex: join(dir, 'globex', POLICY_FILE_NAME) },
    shown,
  };
}

/** Renders the human-readable report. @param command how to invoke the CLI from here */
export function renderOrgs({ policies, shown, dir, dashboard }: OrgsReport, command: string): string {
  const lines = [
    '\nTwo organisations are up: acme, and globex, which runs a general for acme.',
    `  dashboard         ${dashboard.link}`,
    `  policy of acme    ${policies.acme}`,
    `  policy of globex  ${policies.globex}`,
    `  data, logs        ${dir}`,
    '',
  ];
  if (shown === undefined) return [...lines, 'Press Ctrl-C to stop.', ''].join('\n');
  const { answered, refused } = shown;
  return [
    ...lines,
    'globex reviewed a pull request for acme. To see it from each side:',
    `  ${command} explain ${answered.event} ${TO_DEMO}`,
    `  ${command} explain ${answered.atGlobex} --node globex-orchestrator`,
    'To see who signed each part of the review:',
    `  ${command} audit verify ${answered.event} ${TO_DEMO}`,
    `globex rejected a second event: ${refused.reason}`,
    `  ${command} explain ${refused.event} ${TO_DEMO}`,
    'Press Ctrl-C to stop.',
    '',
  ].join('\n');
}
