/* The kernel has to read and write pages here that their protection would keep it from. */
#define _GNU_SOURCE
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static char *page(int protection) { return mmap(0, 4096, protection, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0); }

int main(void) {
  char *hidden = strcpy(page(PROT_READ | PROT_WRITE), "moved\n");
  mprotect(hidden, 4096, PROT_NONE);
  char *moved = mremap(hidden, 4096, 4096, MREMAP_MAYMOVE | MREMAP_FIXED, page(PROT_NONE));
  mprotect(moved, 4096, PROT_WRITE);
  return write(1, moved, 6) != 6;
}
