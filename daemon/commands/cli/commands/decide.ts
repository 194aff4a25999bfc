import { UNDECIDED } from '#protocols/display/seen-state.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { DecisionFields } from '#protocols/work/decision.ts';
import { type Args, getString } from '../args.ts';
import { sanitize } from '../output/sanitize.ts';
import type { Terminal } from '../terminal.ts';
import { resolveActor } from './requests.ts';

/**
 * Sends a decision with the state that the person saw: `--seen`, or in a terminal that nobody has decided yet. If that
 * has changed, asks in a terminal whether to decide anyway.
 * @param assumed the state in a terminal without `--seen`; null for none
 */
export async function sendDecision<T>(
  send: (fields: DecisionFields) => Promise<T>,
  args: Args,
  terminal: Terminal,
  assumed: string | null = UNDECIDED,
): Promise<T> {
  const canAsk = terminal.stdin.isTTY && terminal.stdout.isTTY;
  let seen = getString(args, 'seen') ?? ((canAsk && assumed) || undefined);
  for (;;) {
    try {
      return await send(seen === undefined ? {} : { seen, ...resolveActor(args, terminal) });
    } catch (error) {
      if (!hasCode(error, 'daemon-refused')) throw error;
      const { status = '', code = '', detail = '', current } = error.facts;
      // compat: 0.6.0 rejects the field.
      if (code === 'request-invalid' && seen === assumed && getString(args, 'seen') === undefined) return send({});
      if (current === undefined) throw error;
      seen = String(current);
      if (canAsk && (await confirm(`${sanitize(String(detail))}.\nDo it anyway? [y/N] `, terminal))) continue;
      const fix = `To decide anyway, repeat the command with \`--seen ${seen}\`.`;
      throw new MeshError('daemon-refused', { status, code, detail, fix });
    }
  }
}

async function confirm(question: string, terminal: Terminal): Promise<boolean> {
  const answer = await terminal.stdin.prompt(question, { isSecret: false, signal: terminal.interrupted() });
  return /^y(es)?$/i.test(answer?.trim() ?? '');
}
