// Generates docs/reference/formats.md from the descriptions in scripts/generate/formats/.
import { BACKTEST_FIELDS } from './formats/backtest.ts';
import { DIAGNOSIS_FIELDS } from './formats/diagnose.ts';
import { EVENT_FIELDS } from './formats/event.ts';
import { renderFields } from './formats/fields.ts';
import { REVIEW_FIELDS } from './formats/review.ts';
import { SERVICE_ANSWER_FIELDS, SERVICE_REQUEST_FIELDS } from './formats/service.ts';
import { writeGenerated } from './render/write-generated.ts';

const BLOCKS: readonly string[] = [
  '# JSON formats',
  `This page lists the fields of the JSON that mindmesh exchanges with your programs. A dot stands for a nested object, and
\`[]\` for an item of a list. [Rely only on the fields that the manual shows](../compatibility.md#what-counts-as-the-interface).`,
  '## `review`',
  'With `-o json` or `-o yaml`, [`mindmesh review`](../review-command.md#output-formats) prints these fields:',
  renderFields(REVIEW_FIELDS),
  '## `backtest`',
  'With `-o json` or `-o yaml`, [`mindmesh backtest`](../backtest.md#output) prints these fields:',
  renderFields(BACKTEST_FIELDS),
  '## `diagnose`',
  'With `-o json` or `-o yaml`, [`mindmesh diagnose`](../diagnose.md#output) prints these fields:',
  renderFields(DIAGNOSIS_FIELDS),
  '## The request to a service',
  'A node [sends a service](../services.md#the-request) these fields:',
  renderFields(SERVICE_REQUEST_FIELDS),
  '## The answer of a service',
  'A service [may answer](../services.md#the-answer) with these fields:',
  renderFields(SERVICE_ANSWER_FIELDS),
  '## An event from a script',
  'A script [sends these fields](../sources.md#scripts) to `POST /events`:',
  renderFields(EVENT_FIELDS),
  '<!-- Generated from scripts/generate/formats by scripts/generate/formats.ts: change the descriptions there. -->',
];

writeGenerated('docs/reference/formats.md', `${BLOCKS.join('\n\n')}\n`);
