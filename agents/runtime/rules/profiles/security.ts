import type { MeshEvent } from '#protocols/events/event.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';

export const SECURITY: RuleProfile = {
  view: 'Security',
  weights: {
    'secret-in-text': [0, 'Revoke the exposed secret now, then remove it from the text.'],
    'secret-files': [1, 'Check these files for secrets, revoke what was in them, and keep them out of the repository.'],
    'ci-files': [1, 'Read every line of the pipeline change: it runs with the permissions of the repository.'],
    'infra-files': [0, 'Check permissions, open ports and images of the changed infrastructure.'],
    'dependency-files': [1, 'Check origin, maintenance and install scripts of every new dependency.'],
    'lock-without-manifest': [
      1,
      'Regenerate the lockfile from its manifest and compare: changed hashes are a known attack.',
    ],
    'access-files': [1, 'Have a second person who knows access control review these files.'],
    'schema-files': [-1],
    weakness: [0, 'If this describes an open vulnerability, move it to private disclosure and assess it there.'],
    bypass: [1, 'Find out who can skip this check, and re-enable it.'],
    steering: [
      1,
      'Do not let agents with write access follow instructions in this text until a person has reviewed it.',
    ],
    'hidden-text': [1, 'Read the raw text: hidden content may be a prompt injection.'],
    compliance: [0, 'Ask the person responsible for personal data and licences before it is merged.'],
    outsider: [0, 'Require approval by a member before any workflow runs for this author.'],
    fork: [1, 'Run code from the fork without secrets until it has been reviewed.'],
    bot: [0],
    automated: [0, 'Make sure that no secret or permission is passed along the chain of automation.'],
    forced: [
      1,
      'Compare old and new history: a rewrite can hide what was in it, and does not remove what was exposed.',
    ],
    'direct-push': [1, 'Protect the main branch, or find out why its protection allowed this.'],
    'tag-pushed': [0, 'Check who signed the tag.'],
    failed: [-1],
    severity: [0, 'Check whether the affected part is reachable at all, then patch the most exposed places first.'],
    'alert-open': [0, 'Assign the alert to somebody who can judge whether it is exploitable here.'],
    'generated-files': [0, 'Compare vendored files with their origin.'],
  },
  blindSpot: 'whether the code handles untrusted input, access and secrets correctly',
  judge,
};

/** Looks for untrusted code that would run with the project's permissions. */
function judge({ event, has, topic, paths }: EventSignals): Judgement {
  if (has('secret-in-text')) return { headline: 'A secret that was sent once counts as compromised.' };
  const isExternal = has('outsider') || has('fork');
  if (isExternal && (has('ci-files') || has('infra-files') || has('dependency-files'))) {
    return {
      headline:
        'An external contributor changes code that runs with the project’s permissions: do not run it before a person has reviewed it.',
    };
  }
  if (topic === 'change' && paths.length === 0) {
    return {
      headline: `The author is ${describeAuthor(event, isExternal)}; the event does not say which files are touched.`,
    };
  }
  return {};
}

function describeAuthor({ authorassociation }: MeshEvent, isExternal: boolean): string {
  if (isExternal) return 'an external contributor';
  if (authorassociation === 'UNKNOWN') return 'of unknown association with the repository';
  return authorassociation === 'NONE'
    ? 'not associated with the repository'
    : `associated with the repository (${authorassociation})`;
}
