import { readObject, readText } from '#lib/fields.ts';
import { isObject, type JsonObject } from '#lib/json.ts';

/** With these reasons, the message is from the kubelet or the container runtime, because no program wrote one. */
const RUNTIME_REASONS = ['StartError', 'ContainerCannotRun', 'ContainerStatusUnknown'];

/** Returns what a program wrote when it ended. That is a log: by `FallbackToLogsOnError`, it is the end of the log itself. */
export function readTerminationLog(terminated: JsonObject): string {
  return RUNTIME_REASONS.includes(readText(terminated, 'reason')) ? '' : readText(terminated, 'message');
}

/** Returns a copy of the Pod, because concurrent readers share it. */
export function omitTerminationMessages(pod: JsonObject): JsonObject {
  const status: unknown = JSON.parse(JSON.stringify(readObject(pod, 'status')), (name, value: unknown) => {
    if (name !== 'terminated' || !isObject(value) || readTerminationLog(value) === '') return value;
    const { message: _, ...rest } = value;
    return rest;
  });
  return { ...pod, status };
}
