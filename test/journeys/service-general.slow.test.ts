import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { startEnterprise } from '../support/init-rig.ts';
import { blocksOf, fillIn, readExamples, readPage, readSection } from './manual.ts';
import { awaitEnd, startInit } from './services.ts';
import { Terminal } from './terminal.ts';

const PAGE = 'docs/services.md';
const HEADING = '## Connect a service';
const EXAMPLE = 'examples/services/issue-check.ts';
const [START = ''] = blocksOf(readSection(PAGE, HEADING), 'sh');
const [GENERAL = ''] = blocksOf(readSection(PAGE, HEADING), 'md');
const { yaml, commands } = readExamples(PAGE, HEADING);
const [TRY = '', APPLY = ''] = commands;

test('journey / the example service answers issues on a node without a model', async (t) => {
  assert.equal(GENERAL, readPage('examples/services/issue-check.md'));
  const terminal = await Terminal.open(t);
  const { lab, target } = await startEnterprise(t);
  const alice = lab.as('alice');
  const open = async (body: string) => {
    const number = await alice.openIssue({ title: 'The cart is empty', body });
    await awaitEnd(terminal, 'issue_opened', `acme/app#${number}`);
    return number;
  };
  const readReplies = async (number: number) => {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const comments = await alice.all(route, { issue_number: number });
    return comments.flatMap(({ body }) => /Please add .*/.exec(String(body)) ?? []);
  };

  const webhookUrl = `http://127.0.0.1:${terminal.ports.aggregator}`;
  const init = await startInit(
    terminal,
    `mindmesh init ${target} --provider none --webhook-url ${webhookUrl} --no-wait`,
  );
  assert.equal(await init.ended, 0, init.printed());

  const port = String(await pickPort());
  terminal.write(EXAMPLE, readPage(EXAMPLE));
  terminal.start(`PORT=${port} ${START}`);
  const settings = readFileSync(join(terminal.dir, 'mindmesh.yaml'), 'utf8');
  terminal.write('mindmesh.yaml', `${settings}\n${fillIn(yaml[0], { 8000: port })}`);
  await terminal.run();
  terminal.write('generals/issue-check.md', GENERAL);

  const tried = await open('It is broken.');
  assert.match(await terminal.type(TRY), /Steps to reproduce, Expected result, Version/);
  assert.doesNotMatch(await terminal.type(APPLY), /warning/i);
  const vague = await open('Version: 2. Expected result: a full cart.');
  const complete = await open('Version: 2. Steps to reproduce: add a book. Expected result: a full cart.');
  assert.deepEqual(await Promise.all([tried, vague, complete].map(readReplies)), [
    [],
    ['Please add these sections to the issue: Steps to reproduce.'],
    [],
  ]);
});
