import { readText } from '#lib/fields.ts';
import { readTime } from '../events.ts';
import { type Subject, toSubject } from './draft.ts';
import type { Inventory } from './inventory.ts';
import { type Fault, findCondition } from './pod-faults.ts';
import type { Workload } from './workloads.ts';

/** The objects whose events are those of the workload. */
export function listOwners(workload: Workload): Subject[] {
  return workload.kind === 'CronJob' && workload.job ? [workload, toSubject('Job', workload.job)] : [workload];
}

/** Events outlive a refusal, so one counts only if nothing was created after it. */
export function findRefusal(workload: Workload, inventory: Inventory): Fault | undefined {
  const condition = findCondition(workload.object, 'ReplicaFailure', 'True');
  const created = readText(workload.pods[0], 'metadata.creationTimestamp');
  const event = inventory
    .listWarnings(listOwners(workload))
    .find((each) => each.reason === 'FailedCreate' && readTime(each) >= created);
  const message = readText(condition, 'message') || readText(event, 'message');
  return message === '' ? undefined : { stage: 'create', text: `it cannot create Pods: ${removePrefix(message)}` };
}

function removePrefix(message: string): string {
  return message.replace(/^(?:\(combined from similar events\): )?(?:Error creating: )?/, '');
}
