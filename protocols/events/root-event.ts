import type { MeshEvent } from './event.ts';

type RootEventFields = Omit<MeshEvent, 'specversion' | 'datacontenttype' | 'hops' | 'correlationid' | 'causationid'>;

/** Creates an event that follows from no other event or effect, and so starts its own correlation. */
export function createRootEvent(fields: RootEventFields): MeshEvent {
  const { id, source, type, subject, time, severity, data, ...rest } = fields;
  return {
    specversion: '1.0',
    id,
    source,
    type,
    subject,
    time,
    datacontenttype: 'application/json',
    ...rest,
    hops: 0,
    correlationid: id,
    ...(severity && { severity }),
    data,
  };
}
