import type * as z from 'zod';
import { RUN_GROUP, RUN_RESOURCES, RUN_VERSION, RunStatusSchema } from '../../../daemon/adapters/kube/run-resource.ts';
import { CodeRunSpecSchema, DocsRunSpecSchema, type RunKind } from '../../../protocols/work/run.ts';
import { type JsonObject, structuralSchema, withRules } from './structural-schema.ts';

interface Shape {
  readonly description: string;
  readonly spec: z.ZodType;
  /** Columns in `kubectl get` that are specific to this kind; they come before the common ones. */
  readonly columns: readonly Column[];
}

type Column = readonly [name: string, type: 'string' | 'integer' | 'date', path: string, priority?: number];

const SHAPES: Readonly<Record<RunKind, Shape>> = {
  docs: {
    description: 'A coding agent that writes documentation for the tasks of a repository.',
    spec: DocsRunSpecSchema,
    columns: [
      ['Repository', 'string', '.spec.repositoryUrl'],
      ['Branch', 'string', '.spec.sourceBranch'],
    ],
  },
  code: {
    description: 'A coding agent that implements one task.',
    spec: CodeRunSpecSchema,
    columns: [
      ['Task', 'integer', '.spec.taskId'],
      ['Service', 'string', '.spec.service'],
    ],
  },
};

const COMMON: readonly Column[] = [
  ['Model', 'string', '.spec.model'],
  ['Phase', 'string', '.status.phase'],
  ['PR', 'string', '.status.pullRequestUrl'],
  ['Retries', 'integer', '.status.retryCount'],
  ['Age', 'date', '.metadata.creationTimestamp'],
  // Shown only with `-o wide`.
  ['Message', 'string', '.status.message', 1],
];

/** The log contains the task as requested, so a changed object would be misleading. */
const UNCHANGED = {
  rule: 'self == oldSelf',
  message: 'the spec of a run is immutable: delete the run and create a new one',
};

export function runCrd(kind: RunKind): JsonObject {
  const { description, spec, columns } = SHAPES[kind];
  const { kind: name, plural, short } = RUN_RESOURCES[kind];
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.${RUN_GROUP}` },
    spec: {
      group: RUN_GROUP,
      scope: 'Namespaced',
      names: { kind: name, singular: name.toLowerCase(), plural, shortNames: [short], categories: ['mindmesh'] },
      versions: [
        {
          name: RUN_VERSION,
          served: true,
          storage: true,
          subresources: { status: {} },
          additionalPrinterColumns: [...columns, ...COMMON].map(columnOf),
          schema: {
            openAPIV3Schema: {
              type: 'object',
              description,
              required: ['spec'],
              properties: {
                spec: withRules(structuralSchema(spec), [UNCHANGED]),
                status: structuralSchema(RunStatusSchema),
              },
            },
          },
        },
      ],
    },
  };
}

function columnOf([name, type, jsonPath, priority]: Column): JsonObject {
  return { name, type, jsonPath, priority };
}
