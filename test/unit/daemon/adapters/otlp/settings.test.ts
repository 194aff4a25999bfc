import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readTraceSettings } from '../../../../../daemon/adapters/otlp/settings.ts';

const ON = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://127.0.0.1:1' };
const read = (env: Record<string, string>) => Object(readTraceSettings({ ...ON, ...env }));

test('trace settings / off without an endpoint, and when switched off', () => {
  const off = [{ OTEL_EXPORTER_OTLP_ENDPOINT: ' ' }, { OTEL_SDK_DISABLED: 'TRUE' }, { OTEL_TRACES_EXPORTER: 'none' }];
  for (const env of off) assert.equal(readTraceSettings({ ...ON, ...env }), undefined);
});

test('trace settings / variables for traces win over the general ones', () => {
  const { collector } = read({
    OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
    OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/protobuf',
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: 'https://127.0.0.1:2/v1/traces',
  });
  assert.equal(collector.origin, 'https://127.0.0.1:2');
});

test('trace settings / all events without content, unless the variables say otherwise', () => {
  assert.partialDeepStrictEqual(read({}), { ratio: 1, capturesContent: false });
  assert.equal(read({ OTEL_TRACES_SAMPLER: 'parentbased_traceidratio', OTEL_TRACES_SAMPLER_ARG: '0.1' }).ratio, 0.1);
});

for (const [name, value] of Object.entries({
  OTEL_EXPORTER_OTLP_ENDPOINT: 'user:hunter2@collector:4318',
  OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc',
  OTEL_TRACES_EXPORTER: 'zipkin',
  OTEL_TRACES_SAMPLER: 'xray',
  OTEL_TRACES_SAMPLER_ARG: '10%',
  OTEL_BSP_SCHEDULE_DELAY: '5s',
})) {
  test(`trace settings / an unusable ${name} is named, without its value`, () => {
    const { problem, fix } = read({ OTEL_TRACES_SAMPLER: 'traceidratio', [name]: value });
    assert.ok(problem.startsWith(`${name} `) && !`${problem}${fix}`.includes(value), problem);
  });
}
