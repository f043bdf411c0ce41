/*
 * `failed-sync write NAME` writes the records a, then b with a sync that has to fail, then c. `failed-sync read NAME`
 * prints the file. The name is one of append, preallocated and overwrite; with "-only" there is no c.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { record_bytes = 10000 };
static char bytes[8 * record_bytes];

static void put(int fd, char letter, int index) {
  memset(bytes, letter, record_bytes);
  pwrite(fd, bytes, record_bytes, index * record_bytes);
}

/* As runs of equal bytes: "10000a 4096- ". */
static void print(int fd) {
  int size = pread(fd, bytes, sizeof bytes, 0);
  for (int from = 0, to = 0; from < size; from = to) {
    while (to < size && bytes[to] == bytes[from]) to++;
    printf("%d%c ", to - from, bytes[from] ?: '-');
  }
  puts("");
}

/* A real disk gets a line of input when it has done what this asks for. */
static void request(const char *what) {
  puts(what);
  getchar();
}

int main(int count, char **arguments) {
  const char *name = arguments[2];
  int fd = open(name, O_RDWR | O_CREAT, 0644), other = open(name, O_RDWR);
  setlinebuf(stdout);
  if (strcmp(arguments[1], "read") == 0) return print(fd), 0;
  if (strstr(name, "preallocated")) fallocate(fd, 0, 0, 4 * record_bytes);
  if (strstr(name, "overwrite"))
    for (int index = 0; index < 4; index++) put(fd, 'o', index);
  put(fd, 'a', 0);
  fsync(fd);
  put(fd, 'b', 1);
  request("fail");
  printf("first %d\n", fdatasync(fd));
  request("heal");
  printf("again %d\n", fdatasync(fd));
  printf("opened before %d\n", fdatasync(other));
  printf("opened after %d\n", fdatasync(open(name, O_RDWR)));
  if (!strstr(name, "-only")) put(fd, 'c', 2);
  printf("later %d\n", fsync(fd));
  print(fd);
}
