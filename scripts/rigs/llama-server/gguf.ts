// Writes GGUF files: github.com/ggml-org/ggml/blob/master/docs/gguf.md

export interface Tensor {
  readonly name: string;
  /** Length of a row first. */
  readonly shape: readonly number[];
  readonly values: Float32Array;
}

const ALIGNMENT = 32;
const ARRAY_TYPE = 9;
const F32_TENSOR = 0;

/** A type of header values, with its number in the format. */
function defineType<T>(type: number, encode: (value: T) => Buffer) {
  return {
    one: (value: T) => Buffer.concat([u32(type), encode(value)]),
    list: (values: readonly T[]) =>
      Buffer.concat([u32(ARRAY_TYPE), u32(type), u64(values.length), ...values.map(encode)]),
  };
}

export const U32 = defineType(4, u32);
export const I32 = defineType(5, i32);
export const F32 = defineType(6, f32);
export const BOOL = defineType(7, (value: boolean) => Buffer.from([Number(value)]));
export const STRING = defineType(8, text);

/** Returns a GGUF file of version 3 with tensors of 32-bit floats. */
export function ggufFile(header: Readonly<Record<string, Buffer>>, tensors: readonly Tensor[]): Uint8Array {
  const values = Object.entries(header);
  const parts = [Buffer.from('GGUF'), u32(3), u64(tensors.length), u64(values.length)];
  for (const [key, value] of values) parts.push(text(key), value);
  let offset = 0;
  for (const { name, shape, values: numbers } of tensors) {
    parts.push(text(name), u32(shape.length), ...shape.map(u64), u32(F32_TENSOR), u64(offset));
    offset += aligned(numbers.byteLength);
  }
  const head = padded(Buffer.concat(parts));
  return Buffer.concat([head, ...tensors.map(({ values: numbers }) => padded(Buffer.from(numbers.buffer)))]);
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([u64(bytes.length), bytes]);
}

function u32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(value);
  return bytes;
}

function i32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32LE(value);
  return bytes;
}

function f32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeFloatLE(value);
  return bytes;
}

function u64(value: number): Buffer {
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(BigInt(value));
  return bytes;
}

function padded(bytes: Buffer): Buffer {
  return Buffer.concat([bytes, Buffer.alloc(aligned(bytes.length) - bytes.length)]);
}

function aligned(length: number): number {
  return Math.ceil(length / ALIGNMENT) * ALIGNMENT;
}
