import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { SCRIPTS } from '../../daemon/commands/cli/commands/maintenance/completion.ts';
import { needTool } from './need.ts';

type Shell = 'bash' | 'zsh' | 'fish';

const home = mkdtempSync(join(tmpdir(), 'mindmesh-completion-'));
after(() => rmSync(home, { recursive: true }));

const LISTS = {
  'events -o name': 'github:72d3162e\ngithub:9f01aa00\n',
  'dlq ls -o name': 'github:0badcafe reviews\n',
  'generals -o name': 'prod/security-general\n',
};

// Completes as the program does, with these lists instead of a daemon.
mkdirSync(join(home, 'bin'));
writeFileSync(
  join(home, 'bin/mindmesh'),
  `#!${process.execPath}
import('${import.meta.resolve('../../daemon/commands/cli/parser/completion.ts')}')
  .then(({ complete }) => complete(process.argv.slice(3), async (argv) => (${JSON.stringify(LISTS)})[argv.join(' ')] ?? ''))
  .then((text) => process.stdout.write(text));
`,
  { mode: 0o755 },
);
writeFileSync(join(home, 'payload.json'), '{}');

/** Isolates the shell from the files of the user who runs the tests. */
function run(shell: Shell, args: readonly string[], input = ''): string {
  needTool(shell);
  const env = { PATH: `${join(home, 'bin')}:${process.env.PATH}`, HOME: home, TERM: 'dumb' };
  const { stdout, stderr, status, error } = spawnSync(shell, args, {
    cwd: home,
    env,
    input,
    encoding: 'utf8',
    timeout: 20_000,
  });
  assert.deepEqual([status, stderr, error], [0, '', undefined]);
  return stdout;
}

/** Returns the script as a file, and the line as typed: its last word is incomplete. */
function prepared(shell: Shell, words: readonly string[]): { readonly script: string; readonly line: string } {
  const script = join(home, `completion.${shell}`);
  writeFileSync(script, SCRIPTS[shell] ?? '');
  return { script, line: ['mindmesh', ...words].join(' ') };
}

/** zsh completes only at a prompt. Opens one on a pseudo-terminal, types the line there, and records the additions. */
function zshOffers(words: readonly string[]): string {
  const { script, line } = prepared('zsh', words);
  const [hook, offers] = [join(home, 'hook.zsh'), join(home, 'offers')];
  writeFileSync(offers, '');
  writeFileSync(
    hook,
    `compadd() {
       local -a hits
       # With one of these it only fills an array for its caller.
       if (( ! \${@[(I)-[OAD]]} )); then
         builtin compadd -O hits "$@"
         print -rl -- $hits >> ${offers}
       fi
       builtin compadd "$@"
     }
     tell() { print -- END-OF-OFFERS }
     comppostfuncs=(tell)`,
  );
  const typed = `zmodload zsh/zpty
    zpty shell zsh -f -i
    zpty -w shell 'PS1=; autoload -Uz compinit; compinit -D -u; source ${script}; source ${hook}'
    zpty -n -w shell ${`'${line}'`}$'\\t'
    while zpty -r shell seen; do [[ $seen == *END-OF-OFFERS* ]] && break; done
    zpty -d shell`;
  run('zsh', ['-f'], typed);
  return readFileSync(offers, 'utf8');
}

/** Returns one suggestion per line, with its description after a tab. */
function fishOffers(words: readonly string[]): string {
  const { script, line } = prepared('fish', words);
  return run('fish', ['--no-config', '-c', `source ${script}; complete -C '${line}'`]);
}

function bashOffers(words: readonly string[]): string {
  const { script } = prepared('bash', words);
  const list = ['mindmesh', ...words].map((word) => `'${word}'`).join(' ');
  const ask = `COMP_WORDS=(${list})\nCOMP_CWORD=${words.length}\n_mindmesh\nprintf '%s\\n' "\${COMPREPLY[@]}"\n`;
  return run('bash', ['--norc'], `source ${script}\n${ask}`);
}

const OFFERS: Record<Shell, (words: readonly string[]) => string> = {
  bash: bashOffers,
  zsh: zshOffers,
  fish: fishOffers,
};

interface Case {
  readonly words: readonly string[];
  readonly includes: readonly string[];
  readonly not?: readonly string[];
  /** Default: all shells. */
  readonly shells?: readonly Shell[];
}

const CASES: readonly Case[] = [
  { words: ['st'], includes: ['status'], not: ['events'] },
  { words: [''], includes: ['run', 'dev', 'config', 'completion'] },
  { words: ['events', ''], includes: ['tail'] },
  { words: ['events', '--'], includes: ['--limit', '--kind'] },
  { words: ['events', 'tail', '--'], includes: ['--kind', '--socket'], not: ['--limit', 'tail'] },
  { words: ['config', ''], includes: ['view', 'validate', 'explain', 'docs'] },
  { words: ['status', '-o', ''], includes: ['table', 'wide', 'json', 'yaml', 'name'], not: ['--watch'] },
  { words: ['run'], includes: ['run', 'runs'] },
  { words: ['status', '--output=y'], includes: ['--output=yaml'], shells: ['zsh', 'fish'] },
  { words: ['status', '--output', '=', 'y'], includes: ['yaml'], shells: ['bash'] },
  // bash offers files by itself, after the function has returned nothing.
  { words: ['emit', 'pay'], includes: ['payload.json'], shells: ['zsh', 'fish'] },
  { words: ['status', '--output', ''], includes: ['table', 'wide', 'json', 'yaml', 'name'], not: ['--watch'] },
  { words: ['status', '--output', 'y'], includes: ['yaml'], not: ['json'] },
  { words: ['routes', 'test', '--trust', ''], includes: ['owner', 'stranger'] },
  { words: ['completion', ''], includes: ['bash', 'zsh', 'fish'] },
  { words: ['run', '--ro'], includes: ['--role'] },
  { words: ['explain', ''], includes: ['github:72d3162e', 'github:9f01aa00'] },
  { words: ['dlq', 'retry', 'github:0'], includes: ['github:0badcafe'], not: ['reviews'], shells: ['zsh', 'fish'] },
  // bash hands over a word with a colon in parts, and replaces the last one.
  { words: ['explain', 'github', ':', '7'], includes: ['72d3162e'], not: ['9f01aa00'], shells: ['bash'] },
  { words: ['replay', 'github:1', '--to', ''], includes: ['security-general'] },
];

for (const shell of ['bash', 'zsh', 'fish'] as const) {
  describe(`completion in ${shell}`, () => {
    test(`host / completion / ${shell} reads its script`, () => {
      assert.equal(run(shell, ['-n', prepared(shell, []).script]), '');
    });

    for (const { words, includes, not = [], shells = [shell] } of CASES) {
      if (!shells.includes(shell)) continue;
      test(`host / completion / ${shell} completes "mindmesh ${words.join(' ')}"`, () => {
        const offered = OFFERS[shell](words)
          .split('\n')
          .map((line) => line.split('\t')[0]);
        for (const word of includes) assert.ok(offered.includes(word), `${word} in ${offered.join(' ')}`);
        for (const word of not) assert.ok(!offered.includes(word), `${word} in ${offered.join(' ')}`);
      });
    }
  });
}
