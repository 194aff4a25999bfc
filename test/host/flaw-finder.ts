import { getTextContent, LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';

/** The title of the finding about the line `flaw(NAME)`. */
export function titleFlaw(name: string): string {
  return `Unchecked ${name}`;
}

/**
 * Starts a model whose security general reports each added line `flaw(NAME)`, and settles its remark when it reads
 * `fixed(NAME)`. Other generals only settle. `prompts` has those of the security general.
 * @param isBlind whether it overlooks the flaws in a prompt
 */
export async function startFlawFinder(isBlind: (prompt: string) => boolean = () => false) {
  const model = new LLMock({ port: 0 });
  const prompts: string[] = [];
  scriptCheck(model);
  model.on({ predicate: () => true }, ({ messages }) => {
    const prompt = messages.map(({ content }) => getTextContent(content)).join('\n');
    const isSecurity = prompt.includes('You are security-general');
    if (isSecurity) prompts.push(prompt);
    const flaws = isSecurity && !isBlind(prompt) ? [...prompt.matchAll(/^\s*(\d+) \+flaw\((\w+)\)/gm)] : [];
    const findings = flaws.map(([, line, name = '']) => ({
      severity: 'critical',
      title: titleFlaw(name),
      detail: `Validate ${name}.`,
      where: `${name}.js`,
      line: Number(line),
    }));
    const open = [...prompt.matchAll(/"id": "(\w{6})",[^}]*"title": "Unchecked (\w+)"/g)];
    const settled = open.flatMap(([, id, name]) => (prompt.includes(`+fixed(${name})`) ? [id] : []));
    return { content: JSON.stringify({ summary: 'Read.', findings, recommendations: [], confidence: 1, settled }) };
  });
  await model.start();
  return { url: `${model.url}/v1`, prompts, stop: () => model.stop() };
}
