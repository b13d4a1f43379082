// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The process and the disks of a cluster's node, as that node last measured them. It measures every
 * few seconds.
 *
 * @param openFiles the number of open files and sockets, or -1 if unknown
 * @param maxFiles the limit of open files and sockets, or -1 if unknown
 * @param threads the number of platform threads
 */
public record NodeResources(
        long processId,
        long uptimeMillis,
        int processors,
        long heapBytes,
        long maxHeapBytes,
        long openFiles,
        long maxFiles,
        int threads,
        List<Disk> disks) {
    public NodeResources {
        disks = List.copyOf(disks);
    }

    /**
     * A log directory.
     *
     * @param offline why the directory is out of service, or null if it is in service
     * @param full true if new messages are refused for lack of space
     * @param totalBytes the size of the file system, or -1 if unknown
     * @param freeBytes the number of bytes that can still be written, or -1 if unknown
     */
    public record Disk(
            String path, @Nullable String offline, boolean full, long totalBytes, long freeBytes) {}
}
