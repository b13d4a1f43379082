// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.runtime;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import javax.management.JMException;
import javax.management.ObjectName;

/** Writes temporary heap dumps of this process for analysis. */
public final class HeapDumps {
    private HeapDumps() {}

    /** An analysis of a heap dump. */
    public interface Look<T extends @Nullable Object> {
        T at(ByteBuffer dump) throws IOException;
    }

    /**
     * Dumps the reachable objects, which pauses the process, then maps the file, analyzes it and
     * deletes it. Only the owner can read the file.
     *
     * @param file a path that does not exist and ends with {@code .hprof}
     * @throws IOException if the dump cannot be written or is larger than 2 GB
     */
    public static <T extends @Nullable Object> T analyze(Path file, Look<T> look)
            throws IOException {
        try {
            write(file);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
                if (channel.size() > Integer.MAX_VALUE) {
                    throw new IOException("the heap dump is larger than 2 GB");
                }
                return look.at(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()));
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /** Writes the dump. The MBean is invoked by name, because not every JVM has it. */
    private static void write(Path file) throws IOException {
        boolean reachableOnly = true;
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=HotSpotDiagnostic"),
                            "dumpHeap",
                            new Object[] {file.toString(), reachableOnly},
                            new String[] {String.class.getName(), boolean.class.getName()});
        } catch (JMException failed) {
            throw new IOException(
                    "the heap dump cannot be written: " + failed.getMessage(), failed);
        }
    }
}
