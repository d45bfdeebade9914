/*
 * A library for LD_PRELOAD that delays each sync of a file. The file that SYNC_DELAY_FILE names
 * holds the delay in microseconds, and can be replaced while the process runs. While the number
 * is negative, each sync hangs.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static long setting(void) {
  const char *name = getenv("SYNC_DELAY_FILE");
  FILE *file = name == NULL ? NULL : fopen(name, "re");
  long micros;
  if (file == NULL || fscanf(file, "%ld", &micros) != 1) {
    fputs("sync-delay: SYNC_DELAY_FILE must name a file with a number\n", stderr);
    abort();
  }
  fclose(file);
  return micros;
}

static void delay(void) {
  long micros;
  while ((micros = setting()) < 0) {
    usleep(50000);
  }
  struct timespec left = {micros / 1000000, micros % 1000000 * 1000};
  while (nanosleep(&left, &left) != 0 && errno == EINTR) {
  }
}

int fsync(int file) {
  delay();
  return syscall(SYS_fsync, file);
}

int fdatasync(int file) {
  delay();
  return syscall(SYS_fdatasync, file);
}

int msync(void *address, size_t length, int flags) {
  if (flags & MS_SYNC) {
    delay();
  }
  return syscall(SYS_msync, address, length, flags);
}
