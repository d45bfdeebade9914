/*
 * packet-delay DEVICE MICROSECONDS
 *
 * Gives each packet that is routed into a TUN device back to the kernel after a delay. Not every
 * kernel has netem. Unlike wirefilter, this takes TCP's segments before they are split, so a full
 * link needs little processor time.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <time.h>
#include <unistd.h>

enum { SLOTS = 1024, PACKET_BYTES_MAX = 66000, NANOS_PER_SECOND = 1000000000 };

static struct packet {
  int64_t due;
  ssize_t length;
  char bytes[PACKET_BYTES_MAX];
} ring[SLOTS];

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return (int64_t)time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static int attach(const char *name) {
  struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI | IFF_VNET_HDR};
  snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
  int device = open("/dev/net/tun", O_RDWR);
  if (device < 0 || ioctl(device, TUNSETIFF, &request) < 0 ||
      ioctl(device, TUNSETOFFLOAD, TUN_F_CSUM | TUN_F_TSO4) < 0) {
    err(1, "%s", name);
  }
  return device;
}

int main(int count, char **arguments) {
  if (count != 3) {
    errx(2, "usage: packet-delay DEVICE MICROSECONDS");
  }
  int device = attach(arguments[1]);
  int64_t delay = atoll(arguments[2]) * 1000;
  puts("ready");
  fflush(stdout);
  for (uint64_t taken = 0, given = 0;;) {
    struct packet *oldest = &ring[given % SLOTS];
    int64_t left = oldest->due - now();
    if (given < taken && left <= 0) {
      if (write(device, oldest->bytes, oldest->length) < 0) {
        err(1, "write");
      }
      given++;
      continue;
    }
    struct pollfd input = {.fd = device, .events = taken - given < SLOTS ? POLLIN : 0};
    struct timespec timeout = {left / NANOS_PER_SECOND, left % NANOS_PER_SECOND};
    if (ppoll(&input, 1, given < taken ? &timeout : NULL, NULL) > 0) {
      struct packet *next = &ring[taken++ % SLOTS];
      next->length = read(device, next->bytes, sizeof next->bytes);
      if (next->length < 0) {
        err(1, "read");
      }
      next->due = now() + delay;
    }
  }
}
