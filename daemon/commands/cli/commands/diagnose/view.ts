import { formatCoverage } from '#agents/cluster/leads/lead.ts';
import { plural } from '#lib/plural.ts';
import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { WITHHELD } from '#protocols/secrets/secret-patterns.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { renderParagraph, textWidth } from '../../output/wrap.ts';
import { formatCost } from '../../views/review.ts';
import { answerLines } from '../../views/task.ts';

const HINT = 'No model was asked. To send cluster data to your model for a diagnosis, add --explain.';
const WITHHELD_HINT = `To see a ${WITHHELD} value, add --show-values KEY.`;

export const leadsRendering: Rendering<DiagnosisView> = {
  names: ({ leads }) => [...new Set(leads.map(({ object }) => object))],
  table: (view, display) => {
    const { paint } = display;
    const item = (text: string) => renderParagraph(sanitize(text), display, { indent: 2, hanging: 2 });
    const leads = view.leads.map(({ isStrong, title, evidence, command }) => {
      const head = `${isStrong ? paint.red('strong') : paint.yellow('weak')}  ${paint.bold(sanitize(title))}`;
      const next = `  ${paint.dim('$')} ${sanitize(command)}\n`;
      return [renderParagraph(head, display, { hanging: 2 }), ...evidence.map(item), next].join('');
    });
    const unread =
      view.unread.length > 0 ? [[`${paint.yellow('Not read:')}\n`, ...view.unread.map(item)].join('')] : [];
    return `${[formatVerdict(view, display) + formatExamined(view, display), ...leads, ...unread].join('\n')}\n`;
  },
};

/** Its table follows that of the leads. */
export const diagnosisRendering: Rendering<DiagnosisView> = {
  names: leadsRendering.names,
  table: ({ leads, diagnosis, problem, fix, usage }, display) => {
    const { paint } = display;
    const withholds = leads.some(({ title, evidence }) => [title, ...evidence].some((line) => line.includes(WITHHELD)));
    const hint = withholds ? renderParagraph(paint.dim(WITHHELD_HINT), display) : '';
    if (usage === undefined) return renderParagraph(paint.dim(HINT), display) + hint;
    const answer = diagnosis ? answerLines(diagnosis, display, textWidth(display), true) : [];
    const gap = `${diagnosis ? 'The diagnosis is incomplete' : 'There is no diagnosis'}: ${problem}`;
    return [
      ...(diagnosis ? [`${paint.bold('Diagnosis')}\n`, ...answer.map((line) => `  ${line}\n`), '\n'] : []),
      ...(problem ? [renderParagraph(paint.yellow(sanitize(gap)), display)] : []),
      ...(fix ? [renderParagraph(`fix: ${sanitize(fix)}`, display)] : []),
      `${paint.dim(`Cost: ${formatCost(usage)}`)}\n`,
      hint,
    ].join('');
  },
};

function formatVerdict({ leads, omitted, unread, scope }: DiagnosisView, { paint }: Display): string {
  const strong = leads.filter(({ isStrong }) => isStrong).length;
  const weak = leads.length > strong ? ` and ${plural(leads.length - strong, 'weak lead')}` : '';
  const count = strong > 0 ? `${plural(strong, 'strong lead')}${weak}` : `no strong lead${weak}`;
  const where = `${unread.length > 0 ? 'the readable part of ' : ''}${sanitize(scope)}`;
  const more = omitted > 0 ? `, and omitted ${omitted} more` : '';
  return `${paint.bold(`Found ${leads.length > 0 ? count : 'no lead'} in ${where}${more}.`)}\n`;
}

function formatExamined({ examined, skipped }: DiagnosisView, display: Display): string {
  const line = formatCoverage({ coverage: { ...examined, kinds: [...examined.kinds] }, skipped: [...skipped] });
  return renderParagraph(display.paint.dim(sanitize(line)), display);
}
