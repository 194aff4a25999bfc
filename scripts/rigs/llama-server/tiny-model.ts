import { BOOL, F32, ggufFile, I32, STRING, type Tensor, U32 } from './gguf.ts';

/**
 * Returns an untrained language model of half a megabyte, with real weights, a real vocabulary of bytes and real
 * decoding. Its output is nonsense, which is exactly what a grammar has to cope with.
 */
export function tinyModel(seed = 1): Uint8Array {
  return ggufFile(HEADER, tensors(seed));
}

const WIDTH = 64;
const LAYERS = 2;
const HIDDEN = 128;
const HEADS = 4;
const CONTEXT = 8_192;

/** Token types as numbered by llama.cpp. */
const KIND = { normal: 1, unknown: 2, control: 3, byte: 6 } as const;
const SPECIAL = ['<unk>', '<s>', '</s>'];
const BYTES = Array.from({ length: 256 }, (_, i) => `<0x${i.toString(16).toUpperCase().padStart(2, '0')}>`);
/** Vocabularies of this type write a space like this; without it, each space would take three bytes. */
const BLANK = '\u2581';
const TOKENS = [...SPECIAL, ...BYTES, BLANK];

/** Puts each message between marks of its role. */
const CHAT_TEMPLATE =
  "{% for message in messages %}[{{ message['role'] }}]{{ message['content'] }}{% endfor %}{% if add_generation_prompt %}[assistant]{% endif %}";

const HEADER: Readonly<Record<string, Buffer>> = {
  'general.architecture': STRING.one('llama'),
  'general.name': STRING.one('tiny'),
  'llama.context_length': U32.one(CONTEXT),
  'llama.embedding_length': U32.one(WIDTH),
  'llama.block_count': U32.one(LAYERS),
  'llama.feed_forward_length': U32.one(HIDDEN),
  'llama.attention.head_count': U32.one(HEADS),
  'llama.attention.head_count_kv': U32.one(HEADS),
  'llama.attention.layer_norm_rms_epsilon': F32.one(1e-5),
  'llama.rope.dimension_count': U32.one(WIDTH / HEADS),
  'llama.vocab_size': U32.one(TOKENS.length),
  'tokenizer.ggml.model': STRING.one('llama'),
  'tokenizer.ggml.tokens': STRING.list(TOKENS),
  'tokenizer.ggml.scores': F32.list(TOKENS.map(() => 0)),
  'tokenizer.ggml.token_type': I32.list(TOKENS.map(kindOf)),
  'tokenizer.ggml.unknown_token_id': U32.one(0),
  'tokenizer.ggml.bos_token_id': U32.one(1),
  'tokenizer.ggml.eos_token_id': U32.one(2),
  'tokenizer.ggml.add_space_prefix': BOOL.one(false),
  'tokenizer.chat_template': STRING.one(CHAT_TEMPLATE),
};

function kindOf(token: string, at: number): number {
  if (at === 0) return KIND.unknown;
  if (at < SPECIAL.length) return KIND.control;
  return token === BLANK ? KIND.normal : KIND.byte;
}

function tensors(seed: number): Tensor[] {
  const random = normal(seed);
  const matrix = (name: string, shape: readonly [number, number]): Tensor => {
    const values = Float32Array.from({ length: shape[0] * shape[1] }, () => random() / Math.sqrt(shape[0]));
    return { name: `${name}.weight`, shape, values };
  };
  const ones = (name: string): Tensor => ({
    name: `${name}.weight`,
    shape: [WIDTH],
    values: new Float32Array(WIDTH).fill(1),
  });
  const layer = (i: number): Tensor[] => [
    ones(`blk.${i}.attn_norm`),
    ...['attn_q', 'attn_k', 'attn_v', 'attn_output'].map((name) => matrix(`blk.${i}.${name}`, [WIDTH, WIDTH])),
    ones(`blk.${i}.ffn_norm`),
    matrix(`blk.${i}.ffn_gate`, [WIDTH, HIDDEN]),
    matrix(`blk.${i}.ffn_up`, [WIDTH, HIDDEN]),
    matrix(`blk.${i}.ffn_down`, [HIDDEN, WIDTH]),
  ];
  return [
    withBias(matrix('token_embd', [WIDTH, TOKENS.length]), () => BIAS),
    ...Array.from({ length: LAYERS }, (_, i) => layer(i)).flat(),
    ones('output_norm'),
    withBias(matrix('output', [WIDTH, TOKENS.length]), tokenBias),
  ];
}

/**
 * Larger than anything that the layers add. This channel is the same for every token, so the last matrix can rely on
 * it.
 */
const BIAS = 8;

/**
 * Makes letters and punctuation likelier than bytes that are not text, and the ends of strings and lists likelier than
 * letters.
 */
function tokenBias(token: number): number {
  if (TOKENS[token] === BLANK) return 0;
  const byte = token - SPECIAL.length;
  if (byte < 0x20 || byte > 0x7e) return -2;
  return '"}],'.includes(String.fromCharCode(byte)) ? 0.25 : 0;
}

function withBias(tensor: Tensor, bias: (row: number) => number): Tensor {
  const values = tensor.values.map((value, i) => (i % WIDTH === 0 ? bias(i / WIDTH) : value));
  return { ...tensor, values };
}

/** Box–Muller over mulberry32: the same seed gives the same weights on every machine. */
function normal(seed: number): () => number {
  let state = seed >>> 0;
  const uniform = () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = Math.imul(state ^ (state >>> 15), state | 1);
    t = (t + Math.imul(t ^ (t >>> 7), t | 61)) ^ t;
    return (((t ^ (t >>> 14)) >>> 0) + 1) / (2 ** 32 + 1);
  };
  return () => Math.sqrt(-2 * Math.log(uniform())) * Math.cos(2 * Math.PI * uniform());
}
