/* A server for ids.ts that dies at its third request, in the way that its argument names. */
#include <dirent.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

char *missing;
void (*callback)(void);

void log_append(void) { *missing = 1; }
int log_length(void) { return strlen(missing); }
void log_check(void) { abort(); }
void log_notify(void) { callback(); }
void log_repair(void) { puts("never called"); }
void report(int number) { abort(); }

void handle(const char *mode) {
  if (mode[0] == '/') readdir(opendir(mode));
  if (!strcmp(mode, "handled")) signal(SIGSEGV, report), log_append();
  if (!strcmp(mode, "library")) log_length();
  if (!strcmp(mode, "abort")) log_check();
  if (!strcmp(mode, "pointer")) log_notify();
  log_append();
}

int main(int count, char **arguments) {
  struct sockaddr_in address = {AF_INET, htons(7000)};
  int server = socket(AF_INET, SOCK_STREAM, 0), id = 0;
  bind(server, (void *)&address, sizeof address);
  listen(server, 8);
  for (char byte;;)
    for (int client = accept(server, 0, 0); read(client, &byte, 1) == 1; dprintf(client, "%d", id))
      if (++id == 3) handle(arguments[1]);
}
