/* Adds DELAY_NANOS to each fsync and fdatasync of a process that preloads this library, as a network disk would. */
#define _GNU_SOURCE
#include <errno.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int sync_slowly(long call, int file) {
    struct timespec left = {DELAY_NANOS / 1000000000, DELAY_NANOS % 1000000000};
    while (nanosleep(&left, &left) != 0 && errno == EINTR) {
    }
    return syscall(call, file);
}

int fsync(int file) {
    return sync_slowly(SYS_fsync, file);
}

int fdatasync(int file) {
    return sync_slowly(SYS_fdatasync, file);
}
