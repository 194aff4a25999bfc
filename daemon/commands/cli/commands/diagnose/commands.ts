import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE, OUTPUT_OPTIONS } from '../options.ts';
import { MODEL_OPTIONS } from '../review/options.ts';
import { CONNECT_OPTIONS, MAX_SYMPTOM_CHARS } from './options.ts';

export const DIAGNOSE_COMMANDS: CommandTable = [
  {
    name: 'diagnose',
    summary: 'Find what is wrong in a Kubernetes cluster',
    featured: 'start',
    about:
      'Requires only a kubeconfig, and only reads. Prints what it examined, and leads: what is abnormal, the most likely cause first. No model gets cluster data unless you pass --explain, --model or --model-url. Exits with 1 if there is a strong lead, and otherwise with 6 if something could not be read. See docs/diagnose.md.',
    operands: [
      { name: 'object', help: 'NAME, KIND/NAME or KIND of what to rank first: any kind but Secret, as in kubectl' },
      { name: 'names', many: true, help: 'names of objects of that KIND' },
    ],
    options: [
      {
        name: 'namespace',
        short: 'n',
        type: 'text',
        value: 'NAME',
        help: 'namespace',
        fallback: 'that of the context',
      },
      { name: 'all-namespaces', short: 'A', type: 'switch', help: 'read all namespaces' },
      {
        name: 'selector',
        short: 'l',
        type: 'text',
        value: 'LABELS',
        help: 'rank first the workloads that match, or whose Pods do',
      },
      ...CONNECT_OPTIONS,
      { name: 'explain', type: 'switch', help: 'send cluster data to your model, and print its diagnosis' },
      ...MODEL_OPTIONS.map((option) => ({ ...option, help: `${option.help}; implies --explain` })),
      {
        name: 'symptom',
        type: 'text',
        value: 'TEXT',
        help: `what is wrong, for the model, in at most ${MAX_SYMPTOM_CHARS} characters; requires --explain`,
      },
      {
        name: 'show-values',
        type: 'list',
        value: 'RULE',
        help: 'show withheld values in this run: a pattern of keys, or namespace=…,kind=…,key=…',
      },
      ...OUTPUT_OPTIONS,
      { ...CONFIG_FILE, fallback: 'mindmesh.yaml; none with a model' },
    ],
    examples: [
      ['mindmesh diagnose', 'List the leads in the namespace of the current context'],
      ['mindmesh diagnose certificate/shop-tls -n shop', 'Rank the leads of one object first'],
      [
        'mindmesh diagnose deploy web --explain --symptom "checkout returns 502"',
        'Ask your model for the cause of a symptom',
      ],
      ['mindmesh diagnose -A --context prod -o json', 'List the leads of a whole cluster for a script'],
    ],
    load: () => import('./diagnose.ts'),
  },
];
