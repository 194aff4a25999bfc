import assert from 'node:assert/strict';
import { createStepContext } from '../../agents/context/task/step-context.ts';
import type { ProofAnswer } from '../../agents/proof/form.ts';
import { advanceProof } from '../../agents/proof/prove.ts';
import { type Claim, createProofState, ProofStateSchema } from '../../agents/proof/state.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { GrammarSyntax } from '../../daemon/adapters/git/retrieval/syntax.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import type { Workspace } from '../../roles/ports/code/workspace.ts';
import type { ChangedFile } from '../../roles/ports/forge/forge.ts';
import { defaultParts } from './agent-parts.ts';
import { cardOf } from './cards.ts';
import { pullRequestEvent } from './events.ts';
import { MemoryJournal } from './journal.ts';
import { countingMeter, manualRuntime } from './manual-runtime.ts';
import { MemoryDisk } from './memory-disk.ts';
import { MemoryForge } from './memory-forge.ts';
import { ScriptedModel, type Turn } from './scripted-model.ts';

const syntax = new GrammarSyntax({ grammars: new Grammars() });
const templates = loadTemplates();
export const BASE = 'a'.repeat(40);

export interface ProofScene {
  readonly claim: Pick<Claim, 'path' | 'line' | 'suggestion'>;
  readonly turns: readonly Turn[];
  readonly changed?: readonly ChangedFile[];
  /** Text of `.mindmesh.yaml`. */
  readonly settings?: string;
  /** The description of the change. */
  readonly body?: string;
}

export function answerWithTest(test: ProofAnswer['test'], fix: ProofAnswer['fix'] = []): Turn {
  return { value: { verdict: 'test', reason: 'It is documented.', test, fix } };
}

/** Takes all steps of a proof, each from a state that went through JSON. */
export async function prove(workspace: Workspace, { claim, turns, changed, settings = '', body = '' }: ProofScene) {
  const self = cardOf('node', { offers: ['developer-general'] });
  const [general] = self.generals;
  assert.ok(general);
  const model = new ScriptedModel(...turns);
  const forge = new MemoryForge({ changed, files: { '.mindmesh.yaml': settings } });
  const stores = { journal: new MemoryJournal(), tables: new MemoryDisk(), meter: countingMeter() };
  const pull = { title: 'Simplify the numbers', body };
  const step = createStepContext(
    { general, event: pullRequestEvent(), signal: new AbortController().signal },
    { ...defaultParts(self), ...stores, runtime: manualRuntime(), templates, model, forge, workspace, syntax, pull },
  );
  const finding = { id: 'r1', title: 'The result is wrong', detail: 'It is too small.', ...claim };
  for (let state = createProofState(finding, { head: workspace.baseSha, base: BASE }); ;) {
    const progress = await advanceProof(state, step);
    if ('proof' in progress) return { proof: progress.proof, requests: model.requests };
    state = ProofStateSchema.parse(JSON.parse(JSON.stringify(progress.state)));
  }
}
