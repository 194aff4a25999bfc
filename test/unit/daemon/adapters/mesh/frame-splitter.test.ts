import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FrameSplitter, joinFrames } from '../../../../../daemon/adapters/mesh/frame-splitter.ts';

const LIMITS = { frameBytes: 1_000, bufferedBytes: 2_000 };
const FRAMES = [Buffer.from('one'), Buffer.alloc(300, 'x'), Buffer.from('z')];

for (const size of [1, 2, 3, 4, 5, 7, 100, 1_000]) {
  test(`mesh / frame cutter / restores frames from chunks of ${size} bytes`, () => {
    const bytes = joinFrames(FRAMES);
    const cutter = new FrameSplitter(LIMITS);
    const out: Uint8Array[] = [];
    for (let at = 0; at < bytes.length; at += size) out.push(...cutter.push(bytes.subarray(at, at + size)));
    assert.deepEqual(
      out.map((frame) => Buffer.from(frame).toString()),
      FRAMES.map((frame) => frame.toString()),
    );
  });
}

test('mesh / frame cutter / skips empty frames', () => {
  const frames = new FrameSplitter(LIMITS).push(joinFrames([Buffer.alloc(0), Buffer.from('a')]));
  assert.deepEqual(frames.map(String), ['a']);
});

test('mesh / frame cutter / refuses an oversized frame as soon as its prefix arrives', () => {
  const prefix = joinFrames([Buffer.alloc(1_001)]).subarray(0, 4);
  assert.throws(() => new FrameSplitter(LIMITS).push(prefix), RangeError);
});

test('mesh / frame cutter / refuses more bytes than the buffer may hold', () => {
  const cutter = new FrameSplitter({ ...LIMITS, frameBytes: 10_000 });
  cutter.push(joinFrames([Buffer.alloc(5_000)]).subarray(0, 1_900));
  assert.throws(() => cutter.push(Buffer.alloc(200)), RangeError);
});
