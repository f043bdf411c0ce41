/*
 * Node 2 sends heartbeats to the addresses after its number. A node that hears none for two seconds holds a short
 * election: it stores a vote and sends it, a few times.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

static int udp;

void post(const char *address) {
  struct sockaddr_in to = {AF_INET, htons(7000), {inet_addr(address)}};
  sendto(udp, "!", 1, 0, (void *)&to, sizeof to);
}

void elect(const char *address) {
  int file = creat("vote", 0644);
  for (int i = 0; i < 8; i++) write(file, "!", 1), fsync(file), post(address);
  close(file);
}

int main(int count, char **arguments) {
  struct sockaddr_in own = {AF_INET, htons(7000)};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  udp = socket(AF_INET, SOCK_DGRAM, 0);
  bind(udp, (void *)&own, sizeof own), bind(listener, (void *)&own, sizeof own), listen(listener, 4096);
  while (atoi(arguments[1]) == 2) {
    for (int i = 2; i < count; i++) post(arguments[i]);
    usleep(100000);
  }
  for (char byte;;) {
    if (poll(&(struct pollfd){udp, POLLIN}, 1, 2000) == 0) elect(arguments[3]);
    else read(udp, &byte, 1), post(arguments[3]);
  }
}
