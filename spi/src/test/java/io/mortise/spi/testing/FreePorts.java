// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reserves loopback ports for servers that a test starts later, or restarts on the same port.
 *
 * <p>Binding port 0 and closing the socket is not safe, because the system may give that port to
 * any other socket in the meantime. These ports are below the system's ephemeral range, and a file
 * lock keeps other test JVMs from using them until this JVM exits. Thread-safe.
 */
public final class FreePorts {
    private static final int FIRST_PORT = 20_000;
    private static final int END_PORT = 32_000;
    private static final FileChannel LOCK_FILE = openLockFile();
    private static final List<FileLock> RESERVATIONS = new ArrayList<>();

    private static int candidate = FIRST_PORT;

    private FreePorts() {}

    /** Returns a free port that no earlier call has returned. */
    public static int next() {
        return range(1);
    }

    /** Returns the first of {@code count} consecutive free ports. */
    public static synchronized int range(int count) {
        int consecutive = 0;
        while (candidate < END_PORT) {
            consecutive = reserve(candidate++) ? consecutive + 1 : 0;
            if (consecutive == count) {
                return candidate - count;
            }
        }
        throw new IllegalStateException(
                "No free port is left between %d and %d".formatted(FIRST_PORT, END_PORT));
    }

    private static boolean reserve(int port) {
        try {
            FileLock lock = LOCK_FILE.tryLock(port, 1, false);
            if (lock == null) {
                return false;
            }
            RESERVATIONS.add(lock);
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException inUse) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot reserve port " + port, e);
        }
    }

    private static FileChannel openLockFile() {
        String name = "mortise-test-ports-" + System.getProperty("user.name");
        Path file = Path.of(System.getProperty("java.io.tmpdir"), name);
        try {
            return FileChannel.open(file, CREATE, WRITE);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot open " + file, e);
        }
    }
}
