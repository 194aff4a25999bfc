import { isPointer } from '#protocols/repositories/file-mode.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';

const BINARY_NAME =
  /\.(a?png|jpe?g|gif|webp|avif|heic|bmp|tiff?|ico|icns|psd|pdf|docx?|xlsx?|pptx?|od[pst]|woff2?|[ot]tf|eot|mp[34]|m4[av]|wav|ogg|flac|mov|avi|webm|mkv|zip|t?gz|bz2|xz|zst|7z|rar|tar|[jw]ar|whl|apk|class|pyc|wasm|exe|dll|so|dylib|bin|lockb|sqlite3?|parquet|onnx|gguf|safetensors)$/i;

export function hasBinaryName({ path, mode }: Pick<ChangedFile, 'path' | 'mode'>): boolean {
  return BINARY_NAME.test(path) && !isPointer(mode);
}
