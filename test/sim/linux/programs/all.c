/* All cases in one program, so that the test compiles once. */
#include "files.c"
#include "paths.c"
#include "processes.c"
#include "identity.c"
#include "sockets.c"
#include "socket-options.c"
#include "aio.c"
#include "simulated.c"
