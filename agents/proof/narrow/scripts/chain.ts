import type { JsonObject } from '#lib/json.ts';
import { matchesGlob } from '#roles/text/patterns/glob.ts';
import { parseRunnerCall, type RunnerCall } from './runners.ts';
import { parseScript, type ShellCommand, unquote } from './shell.ts';

/** A runner that a script reaches, and the earlier steps that prepare its tests. */
export interface ChainedRunner {
  readonly call: RunnerCall;
  readonly before: readonly ShellCommand[];
}

export interface Scripts {
  /** `scripts` of package.json. */
  readonly texts: JsonObject;
  readonly manager: string;
  /** Whether the tests need the output of `tsc`. Otherwise it only checks types. */
  readonly needsCompiler: boolean;
}

/** Bounds scripts that call each other. */
const MAX_CALLS = 200;
const CHECKER =
  /^(?:eslint|standard|semistandard|ts-standard|neostandard|xo|prettier|biome|oxlint|oxfmt|dprint|jshint|tslint|stylelint|markdownlint\S*|cspell|tsd|tstyche|vue-tsc|svelte-check|flow|attw|publint|knip|size-limit|c8|nyc|echo)$/;
const CHECK_SCRIPT = /^(?:pre|post)?(?:test|lint|check|format|fmt|type-?check|types|audit|cov|e2e)|[:-](?:lint|check)$/;
const SCRIPT_LIST = /^(?:run-[sp]|npm-run-all2?|concurrently)$/;
const MANAGER = /^(?:npm|pnpm|yarn|bun)$/;
const QUIET = /^(?:-s|--silent|--if-present|--bun)$/;

interface ScriptCall {
  readonly name: string;
  readonly args: readonly string[];
}

/** Follows a script through those that it calls, and lists the runners in their order. */
export function listRunners(name: string, scripts: Scripts): readonly ChainedRunner[] {
  return new Chain(scripts).follow({ name, args: [] }, []).runners;
}

interface Expansion {
  readonly runners: readonly ChainedRunner[];
  /** The steps that neither test nor check. */
  readonly steps: readonly ShellCommand[];
}

class Chain {
  readonly #scripts: Scripts;
  #calls = 0;

  constructor(scripts: Scripts) {
    this.#scripts = scripts;
  }

  follow({ name, args }: ScriptCall, env: readonly string[]): Expansion {
    this.#calls += 1;
    const own = this.#parse(name);
    const commands = [
      ...this.#parse(`pre${name}`),
      ...own.map((each) => (each === own.at(-1) ? { ...each, words: [...each.words, ...args] } : each)),
    ];
    const runners: ChainedRunner[] = [];
    const steps: ShellCommand[] = [];
    for (const command of commands) {
      for (const inner of this.#expand({ ...command, env: [...env, ...command.env] })) {
        runners.push(...inner.runners.map(({ call, before }) => ({ call, before: [...steps, ...before] })));
        steps.push(...inner.steps);
      }
    }
    return { runners, steps };
  }

  #parse(name: string): readonly ShellCommand[] {
    const text = this.#scripts.texts[name];
    return (typeof text === 'string' && this.#calls <= MAX_CALLS && parseScript(text)) || [];
  }

  #expand(command: ShellCommand): readonly Expansion[] {
    const calls = this.#listCalls(command.words);
    if (calls !== undefined) return calls.map((call) => this.#expandCall(call, command.env));
    const [program = ''] = command.words;
    if (CHECKER.test(program) && !command.words.includes('--check-coverage=false')) return [];
    if (/^(?:tsc|tsgo)$/.test(program)) {
      const emits = this.#scripts.needsCompiler && !command.words.includes('--noEmit');
      return [{ runners: [], steps: emits ? [command] : [] }];
    }
    const call = parseRunnerCall(command);
    if (call !== undefined) return [{ runners: [{ call, before: [] }], steps: [] }];
    const isCheck = command.words.some((word) =>
      /(?:^|[/.])(?:test|spec|lint|check|audit)(?:\.[cm]?[jt]s)?$/.test(word),
    );
    return [{ runners: [], steps: isCheck ? [] : [command] }];
  }

  /** A script that prepares tests is run by its name, because it may use any syntax. */
  #expandCall(call: ScriptCall, env: readonly string[]): Expansion {
    const { runners, steps } = this.follow(call, env);
    const isUnread = this.#parse(call.name).length === 0;
    const prepares = !CHECK_SCRIPT.test(call.name) && (steps.length > 0 || isUnread || /build|compile/.test(call.name));
    if (runners.length > 0 || !prepares) return { runners, steps: [] };
    const { manager } = this.#scripts;
    const separator = manager === 'npm' && call.args.length > 0 ? ['--'] : [];
    return { runners, steps: [{ env, words: [manager, 'run', call.name, ...separator, ...call.args] }] };
  }

  /** Returns undefined unless the command runs scripts of this package. */
  #listCalls(words: readonly string[]): readonly ScriptCall[] | undefined {
    const names = Object.keys(this.#scripts.texts).filter((name) => /^\w[\w:./-]*$/.test(name));
    const [program = '', ...rest] = words.filter((word) => !QUIET.test(word));
    if (SCRIPT_LIST.test(program)) {
      const patterns = rest.map((word) => unquote(word).replace(/^(?:npm|pnpm|yarn|bun)(?::| run | )/, ''));
      return patterns.flatMap((pattern) =>
        names
          .filter((name) => matchesGlob(pattern.replaceAll(':', '/'), name.replaceAll(':', '/')))
          .map((name) => ({ name, args: [] })),
      );
    }
    const hasVerb = program === 'node' ? rest[0] === '--run' : /^run(?:-script)?$/.test(rest[0] ?? '');
    const [word = '', ...args] = rest.slice(hasVerb ? 1 : 0);
    const isBunTest = program === 'bun' && !hasVerb && word === 'test';
    const isCall = (MANAGER.test(program) || (program === 'node' && hasVerb)) && !isBunTest;
    const isOtherPackage = args.some((arg) => /^(?:-w|-ws|--workspaces?|--prefix)(?:=|$)/.test(arg));
    const name = unquote(word);
    return isCall && !isOtherPackage && names.includes(name)
      ? [{ name, args: args.filter((arg) => arg !== '--') }]
      : undefined;
  }
}
