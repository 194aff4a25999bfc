import { isNodeTool, isSubjectTool, WRITE_TOOLS } from '../manifest.ts';
import { isOwnerAndName, readRepositoryPattern } from '../repositories/repository-pattern.ts';
import { isProposalOutput } from '../work/proposal.ts';
import { EACH_CLUSTER, isAboutCluster, isCampaign, isManual, listEvents } from './build-general.ts';
import { type Mistake, mistakeIf } from './file-problems.ts';
import type { FrontMatter } from './general-schema.ts';

/** Returns the settings that cannot work in a campaign, or with an output that is a proposal. */
export function checkAutomation(settings: FrontMatter): Mistake[] {
  const { when, output } = settings;
  const campaign = isCampaign(when) ? [...checkManual(settings), ...checkCampaign(settings)] : [];
  if (isProposalOutput(output))
    return [...campaign, ...checkProposal(settings), ...checkReadOnly(settings, `\`output: ${output}\``)];
  const cause = isManual(when) ? '`when: manual`' : 'a schedule on repositories';
  return isCampaign(when) ? [...campaign, ...checkReadOnly(settings, cause)] : [];
}

function checkManual({ when }: FrontMatter): Mistake[] {
  if (!isManual(when)) return [];
  if (when.schedule !== undefined) {
    const text =
      'cannot be combined with when.schedule: remove it. `mindmesh generals run` also starts a schedule on repositories';
    return [{ path: ['when', 'events'], text }];
  }
  if (listEvents(when).length > 0)
    return [
      {
        path: ['when', 'events'],
        text: 'manual means that no event starts the general: remove manual, or use two files',
      },
    ];
  return Object.entries(when).flatMap(([key, value]) =>
    mistakeIf(
      value !== undefined && key !== 'events' && key !== 'repositories',
      ['when', key],
      'cannot be combined with manual, which runs on the default branch without an event: remove one',
    ),
  );
}

function checkCampaign({ when: { repositories }, output = 'chat', trust, tools = [] }: FrontMatter): Mistake[] {
  const path = ['when', 'repositories'];
  const subjectTools = tools.filter(isSubjectTool);
  return [
    // Events of scripts may have any name as their repository, but a campaign needs a forge.
    ...(repositories ?? []).flatMap((pattern, at) =>
      mistakeIf(
        !isOwnerAndName(readRepositoryPattern(pattern.replace(/^!/, ''))),
        [...path, at],
        'must be OWNER/NAME, OWNER/*, or "*" for all connected repositories (on Gitea: HOST/OWNER/NAME)',
      ),
    ),
    ...mistakeIf(
      repositories?.every((pattern) => pattern.startsWith('!')) === true,
      path,
      'only excludes repositories: add those that the general is for, or "*" for all',
    ),
    ...mistakeIf(
      output !== 'chat' && !isProposalOutput(output),
      ['output'],
      'needs an event to answer, which this general never gets: use issue, pull-request or chat',
    ),
    ...mistakeIf(
      subjectTools.length > 0,
      ['tools'],
      `this general has no issue, pull request or commit of its own: remove ${subjectTools.join(', ')}`,
    ),
    ...mistakeIf(trust !== undefined, ['trust'], 'has no effect, because no author starts this general: remove it'),
  ];
}

function checkProposal({ when, data, incidents }: FrontMatter): Mistake[] {
  const without = listEvents(when).filter(isAboutCluster);
  return [
    ...mistakeIf(
      when.schedule !== undefined && when.repositories === undefined,
      ['output'],
      'needs a repository: add when.repositories, such as `repositories: [acme/*]`, or use chat',
    ),
    ...mistakeIf(
      without.length > 0,
      ['output'],
      `needs a repository, which ${without.join(' or ')} does not provide: use chat, or another event, such as manual`,
    ),
    ...mistakeIf(data !== undefined, ['data'], 'has no effect, because the answer is a title and a text: remove it'),
    ...mistakeIf(
      incidents !== undefined && without.length === 0,
      ['incidents'],
      'has no effect, because a general with this output gets no alerts: remove it',
    ),
  ];
}

/** Such a task reads one repository, once, and only code writes its result (T10, T13). */
function checkReadOnly({ tools = [], where, approval = [], labels, output }: FrontMatter, cause: string): Mistake[] {
  const refuse = (found: readonly string[], reason: string) =>
    mistakeIf(found.length > 0, ['tools'], `with ${cause}, ${reason}: remove ${found.join(', ')}`);
  const approvalNote = output === 'pull-request' ? ', whose briefs wait for an approval anyway' : '';
  return [
    ...refuse(
      tools.filter((tool) => isNodeTool(tool) || tool === 'ask_general'),
      'the general reads nothing outside its repository (rule T10)',
    ),
    ...refuse(
      tools.filter((tool) => WRITE_TOOLS.includes(tool)),
      'the general only reads, and the node writes its output',
    ),
    ...mistakeIf(
      where?.includes(EACH_CLUSTER) === true,
      ['where'],
      `with ${cause}, each cluster would repeat the same work: use any, or a list of clusters`,
    ),
    ...mistakeIf(approval.length > 0, ['approval'], `has no effect with ${cause}${approvalNote}: remove it`),
    ...mistakeIf(labels !== undefined, ['labels'], `has no effect with ${cause}, which sets no labels: remove it`),
  ];
}
