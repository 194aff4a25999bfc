/**
 * Environment for daemon processes, because glibc reads it before any of our code runs. By default, glibc keeps a heap
 * for almost every thread, and the threads of LevelDB and libuv leave theirs fragmented: 65 MiB more under load, at the
 * same speed on two cores. Other C libraries ignore the variable.
 */
export const ALLOCATOR = { MALLOC_ARENA_MAX: '1' } as const;
