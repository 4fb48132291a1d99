// The network volume of a cloud, as a FUSE file for a loop device:
//
//   cloud-volume IMAGE FILE LATENCY_MICROS IOPS MB_PER_SECOND
//
// FILE must exist, and then shows the content of IMAGE. Requests queue for the volume's operations and bytes, and then take
// the latency. Such a volume has no volatile cache, so a flush costs nothing.
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fuse.h>
#include <math.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

// An idle volume saves up the operations and bytes of this time.
#define BURST_SECONDS 0.1
#define QUEUE_DEPTH 128

static int image;
static double latency_seconds, operations_per_second, bytes_per_second;
static pthread_mutex_t queue = PTHREAD_MUTEX_INITIALIZER;
// The time until which earlier requests use the volume. Guarded by queue.
static double used_until;

static void delay(size_t bytes) {
  struct timespec clock;
  clock_gettime(CLOCK_MONOTONIC, &clock);
  double now = clock.tv_sec + clock.tv_nsec / 1e9;
  pthread_mutex_lock(&queue);
  used_until = fmax(used_until, now - BURST_SECONDS) + fmax(1 / operations_per_second, bytes / bytes_per_second);
  double end = fmax(used_until, now) + latency_seconds;
  pthread_mutex_unlock(&queue);
  usleep((end - now) * 1e6);
}

static int or_error(ssize_t result) { return result < 0 ? -errno : result; }

static int volume_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
  return or_error(fstat(image, status));
}

static int volume_open(const char *path, struct fuse_file_info *file) {
  file->direct_io = 1;
  return 0;
}

static int volume_read(const char *path, char *buffer, size_t bytes, off_t offset, struct fuse_file_info *file) {
  delay(bytes);
  return or_error(pread(image, buffer, bytes, offset));
}

static int volume_write(const char *path, const char *buffer, size_t bytes, off_t offset, struct fuse_file_info *file) {
  delay(bytes);
  return or_error(pwrite(image, buffer, bytes, offset));
}

static void *volume_init(struct fuse_conn_info *connection, struct fuse_config *config) {
  connection->max_background = connection->congestion_threshold = QUEUE_DEPTH;
  config->attr_timeout = 1e6;
  return NULL;
}

int main(int count, char **arguments) {
  if (count != 6) {
    fputs("usage: cloud-volume IMAGE FILE LATENCY_MICROS IOPS MB_PER_SECOND\n", stderr);
    return 2;
  }
  if ((image = open(arguments[1], O_RDWR)) < 0) {
    perror(arguments[1]);
    return 1;
  }
  latency_seconds = atof(arguments[3]) / 1e6;
  operations_per_second = atof(arguments[4]);
  bytes_per_second = atof(arguments[5]) * 1e6;
  struct fuse_operations operations = {
      .getattr = volume_getattr, .open = volume_open, .read = volume_read, .write = volume_write, .init = volume_init};
  char *options[] = {arguments[0], arguments[2], "-o", "max_threads=64"};
  return fuse_main(4, options, &operations, NULL);
}
