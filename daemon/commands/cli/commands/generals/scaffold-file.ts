import { DEFAULT_DEFINED_BUDGET, deriveTitle } from '#protocols/definitions/build-general.ts';
import { findGeneralKind } from '#protocols/generals.ts';

/** Returns the `NAME.md` of a new general, or of an addition to a built-in one. */
export function scaffoldGeneralFile(name: string): string {
  return findGeneralKind(name) === undefined ? renderGeneral(name) : renderExtension(name);
}

/** Each setting in a comment is valid if only its `# ` is removed. */
function renderGeneral(name: string): string {
  const title = deriveTitle(name);
  const { turns, tokens, seconds } = DEFAULT_DEFINED_BUDGET;
  return `---
# Only "when" is required. All keys: docs/generals.md
when:
  events: [pull_request]      # or issue, ci_failed, pr_merged, alert, manual
  # paths: [src/billing/]     # only changes to these files
  # labels: [billing]         # with alert, matchers such as [team="db"]
  # repositories: [acme/*]
  # Or replace all of the above with a schedule, such as schedule: "0 8 * * MON"
  # A schedule with repositories runs once for each of them.
# With alert, add the line "incidents: on" here, which limits the runs during a storm.
# title: ${title}
# where: any                  # or each-cluster, or a list of clusters
# output: review              # or comment, check-run, report, chat, issue, pull-request
# modelClass: small           # or large
# tools: [read_diff, read_file, grep]
# budget: { turns: ${turns}, tokens: ${tokens}, seconds: ${seconds} }
#
# Replace the text below with your rules, as you would explain them to a new colleague:
# what to look for, how serious it is, and what to ignore.
---
Check the change for problems that concern this topic: ${title}.
`;
}

function renderExtension(name: string): string {
  return `---
# The text below is added to the instructions of the built-in ${name}.
# Write what a new colleague would need to know. This file takes no settings.
---
Follow the conventions of the repository.
`;
}
