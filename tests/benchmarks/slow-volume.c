// A network volume without a page cache, for LD_PRELOAD. While the file VOLUME_SWITCH exists, each
// read of a RocksDB table waits VOLUME_LATENCY_MICROS. Any number of reads wait at the same time.
#define _GNU_SOURCE
#include <fnmatch.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static const char *switch_file;
static struct timespec latency;

__attribute__((constructor)) static void configure(void) {
  const char *text = getenv("VOLUME_LATENCY_MICROS");
  long micros = text ? atol(text) : 0;
  latency = (struct timespec){micros / 1000000, micros % 1000000 * 1000};
  switch_file = getenv("VOLUME_SWITCH");
}

static bool is_table(int descriptor) {
  char entry[32];
  char name[PATH_MAX] = "";
  snprintf(entry, sizeof entry, "/proc/self/fd/%d", descriptor);
  return readlink(entry, name, sizeof name - 1) > 0 && (fnmatch("*.sst", name, 0) == 0 || fnmatch("*.blob", name, 0) == 0);
}

ssize_t pread64(int descriptor, void *buffer, size_t bytes, off64_t offset) {
  if (switch_file && access(switch_file, F_OK) == 0 && is_table(descriptor)) {
    nanosleep(&latency, NULL);
  }
  return syscall(SYS_pread64, descriptor, buffer, bytes, offset);
}

ssize_t pread(int descriptor, void *buffer, size_t bytes, off_t offset) {
  return pread64(descriptor, buffer, bytes, offset);
}
