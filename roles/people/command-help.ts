type Place = 'issue' | 'pull request';

const COMMANDS: readonly (readonly [usage: string, effect: string, only?: Place])[] = [
  ['review', 'Reviews what is new', 'pull request'],
  ['review full', 'Reviews the whole change again', 'pull request'],
  ['why', 'Explains why there was no review', 'pull request'],
  ['ask QUESTION', 'Answers a question. You can also mention this account in your question', 'pull request'],
  ['fix [WHAT]', 'Pushes a fix, or suggests one', 'pull request'],
  ['ok [HASH]', 'Approves a commit, or what an agent asks about', 'pull request'],
  ['ok [CODE]', 'Approves this issue for development', 'issue'],
  ['deny [REASON]', 'Denies or withdraws an approval'],
  ['steer TEXT', 'Sends a message to the agents that work on this'],
  ['pause', 'Pauses their work'],
  ['resume', 'Resumes their work'],
  ['cancel', 'Cancels their work'],
  ['forget ID', 'Forgets a lesson of this repository'],
];

/** Returns the answer to `/mindmesh help`: the commands that work in this place. */
export function formatHelp(place: Place): string {
  const rows = COMMANDS.filter(([, , only = place]) => only === place).map(
    ([usage, effect]) => `| \`/mindmesh ${usage}\` | ${effect} |`,
  );
  const intro = `Write a command on a line of its own, in a new comment on this ${place}.`;
  return [intro, '', '| Command | Effect |', '|---|---|', ...rows].join('\n');
}
