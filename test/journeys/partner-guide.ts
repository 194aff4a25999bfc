import assert from 'node:assert/strict';
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import type { PartnersView } from '../../protocols/api/partners.ts';
import { answerWith, DEFECT } from '../e2e/review-command/rig.ts';
import { blocksOf, fillIn, readSection } from './manual.ts';
import { connect, listConcerns, startModel } from './services.ts';
import { type Running, Terminal } from './terminal.ts';

const SECTION = readSection('docs/organisations.md', '## Ask a general of a partner');
const [SHARE, ROUTE, ACCEPT, ...otherFiles] = blocksOf(SECTION, 'yaml');
const [AT_ACME = [], AT_GLOBEX = [], START = [], APPROVE = [], EXPLAIN = [], ...otherCommands] = blocksOf(
  SECTION,
  'sh',
).map((block) => block.trim().split('\n'));
assert.deepEqual([...otherFiles, ...otherCommands], [], 'the journey omits a block of the guide');

export const GUIDE = {
  test: fillIn(START[0], {}),
  explainShare: fillIn(EXPLAIN[0], {}),
  explainAccept: fillIn(EXPLAIN[1], {}),
};

/** The two organisations of "Ask a general of a partner". Only the model of `globex` finds the defect. */
export class Partners {
  readonly acme: Terminal;
  readonly globex: Terminal;
  /** The prompts of `globex`. */
  readonly prompts: readonly string[];

  private constructor(acme: Terminal, globex: Terminal, prompts: readonly string[]) {
    this.acme = acme;
    this.globex = globex;
    this.prompts = prompts;
  }

  static async open(t: TestContext): Promise<Partners> {
    const [acme, globex] = [await openOrg(t), await openOrg(t)];
    await startModel(t, acme, () => answerWith([]));
    const prompts = await startModel(t, globex, ({ text }) =>
      answerWith(text.includes('a == b') ? [{ ...DEFECT, severity: 'critical' }] : []),
    );
    return new Partners(acme, globex, prompts);
  }

  /**
   * Takes the steps that write files.
   * @param init runs the `init` of `acme` against the forge of the test
   */
  async setUp(init: (line: string) => Promise<unknown>): Promise<void> {
    const { acme, globex } = this;
    await Promise.all([init(fillIn(AT_ACME[0], {})), globex.type(fillIn(AT_GLOBEX[0], {}))]);
    const [ofAcme, ofGlobex] = await Promise.all([createKeys(acme, AT_ACME[1]), createKeys(globex, AT_GLOBEX[1])]);
    const address = `127.0.0.1:${ofGlobex.port}`;
    acme.write('orgs.yaml', fillIn(SHARE, { KEY: ofGlobex.key, 'mesh.globex.example:7947': address }));
    edit(acme, 'mindmesh.yaml', { '\nroutes:\n': `\n${ROUTE}` });
    globex.write('orgs.yaml', fillIn(ACCEPT, { KEY: ofAcme.key }));
  }

  /** Starts both nodes, and returns the lender's once they are connected and neither has a concern. */
  async start(): Promise<Running> {
    const { acme, globex } = this;
    for (const printed of await Promise.all([acme.type(GUIDE.test), globex.type(GUIDE.test)]))
      assert.doesNotMatch(printed, /warning/);
    const lender = await this.startLender();
    await acme.run(fillIn(START[1], {}));
    const isConnected = ({ partners }: PartnersView) => partners.some(({ connected }) => connected);
    await acme.until('the partners to connect', async () => isConnected(await connect(acme).partners({})));
    for (const terminal of [acme, globex])
      await terminal.until('a clean status', async () => {
        assert.deepEqual(await listConcerns(terminal), []);
        return true;
      });
    return lender;
  }

  startLender(): Promise<Running> {
    return this.globex.run(fillIn(START[1], {}), this.globex.ports.orchestrator);
  }

  async awaitRequest(): Promise<void> {
    const probe = async () => (await connect(this.globex).approvals()).some(({ state }) => state === 'open');
    await this.globex.until('the request for approval', probe);
  }

  /** Approves the next task with the words that the table shows. */
  async approve(): Promise<void> {
    await this.awaitRequest();
    const table = await this.globex.type(fillIn(APPROVE[0], {}));
    assert.match(table, /SUBJECT +TEXT/);
    const [, subject = '', text = ''] = / open +(\S+) +(\S+)/.exec(table) ?? assert.fail(table);
    await this.globex.type(fillIn(APPROVE[1], { SUBJECT: subject, TEXT: text }));
  }
}

export function edit(terminal: Terminal, file: string, values: Readonly<Record<string, string>>): void {
  terminal.write(file, fillIn(readFileSync(join(terminal.dir, file), 'utf8'), values));
}

async function openOrg(t: TestContext): Promise<Terminal> {
  const terminal = await Terminal.open(t);
  terminal.env.MINDMESH_BORDER_HOST = '127.0.0.1';
  terminal.env.MINDMESH_BORDER_LISTEN_PORT = String(await pickPort());
  return terminal;
}

/** Returns what the command prints for partners, and takes the root key from the node. */
async function createKeys(terminal: Terminal, line: string | undefined): Promise<{ key: string; port: string }> {
  const printed = await terminal.type(fillIn(line, {}));
  const [, key = '', port = ''] = /keys: \[(.+?)\].*\[HOST:(\d+)\]/s.exec(printed) ?? assert.fail(printed);
  renameSync(join(terminal.dir, '.mindmesh/org/root.json'), join(terminal.dir, 'root.json'));
  return { key, port };
}
