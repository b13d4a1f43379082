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

// Returns the new value for shared->forced if the file is the open Raft segment, and 0 otherwise.
// The zeros at its end are preallocated space, which later entries overwrite.
static int64_t written_so_far(int file) {
    char name[32], target[4096] = {0}, block[4096];
    sprintf(name, "/proc/self/fd/%d", file);
    const char *segment = readlink(name, target, sizeof target - 1) > 0 ? strstr(target, OPEN_SEGMENT) : NULL;
    struct stat status;
    if (!segment || fstat(file, &status) != 0) return 0;
    for (off_t end = status.st_size, start; end > 0; end = start) {
        start = end > (off_t) sizeof block ? end - (off_t) sizeof block : 0;
        for (ssize_t length = pread(file, block, end - start, start); length > 0; length--) {
            if (block[length - 1] != 0) return atoll(segment + strlen(OPEN_SEGMENT)) << 32 | (start + length);
        }
    }
    return 0;
}

static int delayed(long call, int file) {
    int64_t written = written_so_far(file);
    int64_t releases = shared->releases;
    for (int64_t waited = 0; waited < shared->delay_millis && releases == shared->releases; waited += STEP_MILLIS) {
        usleep(1000 * STEP_MILLIS);
    }
    if (syscall(call, file) != 0) return -1;
    if (written > 0) shared->forced = written;
    return 0;
}

int fsync(int file) { return delayed(SYS_fsync, file); }

int fdatasync(int file) { return delayed(SYS_fdatasync, file); }
