// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
//
// Preloaded into a broker by FaultyDisks, which shares the file $MORTISE_FAULTY_DISK with it.
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#define OPEN_SEGMENT "/log_inprogress_"
#define STEP_MILLIS 10

struct shared {
    // Set by the test: how much longer each force takes. A change also affects a force in progress.
    volatile int64_t delay_millis;
    // Set here: the first index of the Raft segment that was forced last (high half), and its forced size.
    volatile int64_t forced;
    // Set by the test: a change ends the delay of the forces in progress.
    volatile int64_t releases;
};

static struct shared *shared;

__attribute__((constructor)) static void attach(void) {
    int file = open(getenv("MORTISE_FAULTY_DISK"), O_RDWR);
    shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (shared == MAP_FAILED) abort();
    close(file);
}

static void note_forced_size(int file, off_t size) {
    char name[32], target[4096] = {0};
    sprintf(name, "/proc/self/fd/%d", file);
    const char *segment = readlink(name, target, sizeof target - 1) > 0 ? strstr(target, OPEN_SEGMENT) : NULL;
    if (segment) shared->forced = atoll(segment + strlen(OPEN_SEGMENT)) << 32 | size;
}

static int delayed(long call, int file) {
    // Ratis' writer appends at the file's position. Any other caller forces the whole segment.
    struct stat status;
    off_t written = lseek(file, 0, SEEK_CUR);
    if (written == 0 && fstat(file, &status) == 0) written = status.st_size;
    int64_t releases = shared->releases;
    for (int64_t waited = 0; waited < shared->delay_millis && releases == shared->releases; waited += STEP_MILLIS) {
        usleep(1000 * STEP_MILLIS);
    }
    if (syscall(call, file) != 0) return -1;
    if (written > 0) note_forced_size(file, written);
    return 0;
}

int fsync(int file) { return delayed(SYS_fsync, file); }

int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
