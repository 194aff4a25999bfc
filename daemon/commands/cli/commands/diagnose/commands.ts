import type { CommandTable } from '../../command.ts';
import { CONFIG_FILE, OUTPUT_OPTIONS } from '../options.ts';
import { MODEL_OPTIONS } from '../review/options.ts';

export const DIAGNOSE_COMMANDS: CommandTable = [
  {
    name: 'diagnose',
    summary: 'Find what is wrong in a Kubernetes cluster',
    featured: 'start',
    about:
      'Requires only a kubeconfig, and only reads. Prints leads: what is abnormal, the most likely cause first. No model gets cluster data unless you pass --explain, --model or --model-url. Exits with 1 if there is a strong lead, and otherwise with 6 if something could not be read. See docs/diagnose.md.',
    operands: [
      { name: 'workload', help: 'NAME or KIND/NAME of a workload, Pod, Service, claim or node to rank first' },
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
      { name: 'context', type: 'text', value: 'NAME', help: 'kubeconfig context', fallback: 'the current one' },
      {
        name: 'kubeconfig',
        type: 'text',
        value: 'FILE',
        help: 'kubeconfig',
        fallback: '$KUBECONFIG, or ~/.kube/config',
      },
      { name: 'explain', type: 'switch', help: 'send cluster data to your model, and print its diagnosis' },
      ...MODEL_OPTIONS.map((option) => ({ ...option, help: `${option.help}; implies --explain` })),
      ...OUTPUT_OPTIONS,
      { ...CONFIG_FILE, fallback: 'mindmesh.yaml; none with a model' },
    ],
    examples: [
      ['mindmesh diagnose', 'List the leads in the namespace of the current context'],
      ['mindmesh diagnose deployment/web -n shop --explain', 'Ask your model what is wrong with a Deployment'],
      ['mindmesh diagnose -A --context prod -o json', 'List the leads of a whole cluster for a script'],
    ],
    load: () => import('./diagnose.ts'),
  },
];
