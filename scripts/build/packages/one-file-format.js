/** Length of a package's script, which is the offset of its archive. unpack.sh has the same number. */
export const SCRIPT_BYTES = 4096;
