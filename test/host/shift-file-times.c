// Preloaded beside libfaketime, which does not reach the calls by which Node reads and sets the times of files. Without
// this, a file that was just written would look years old. Compile with -DSHIFT_S=SECONDS.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <sys/stat.h>
#include <sys/syscall.h>

long syscall(long number, long a, long b, long c, long d, long e, long f) {
  static long (*next)(long, ...);
  if (!next) next = dlsym(RTLD_NEXT, "syscall");
  long result = next(number, a, b, c, d, e, f);
  if (number == SYS_statx && result == 0) {
    struct statx *file = (struct statx *)e;
    file->stx_atime.tv_sec += SHIFT_S;
    file->stx_btime.tv_sec += SHIFT_S;
    file->stx_ctime.tv_sec += SHIFT_S;
    file->stx_mtime.tv_sec += SHIFT_S;
  }
  return result;
}

int utimensat(int dir, const char *path, const struct timespec times[2], int flags) {
  struct timespec real[2];
  for (int i = 0; times && i < 2; i++) real[i] = (struct timespec){times[i].tv_sec - SHIFT_S, times[i].tv_nsec};
  return syscall(SYS_utimensat, dir, (long)path, times ? (long)real : 0, flags, 0, 0);
}
