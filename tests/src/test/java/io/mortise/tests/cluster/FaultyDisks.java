// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.tests.cluster;

import io.mortise.connector.testing.TestTools;
import io.mortise.tests.process.ChildProcess;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes the forces of broker processes slow or hang, by a preloaded library that also affects
 * Ratis. It can erase the unforced bytes of a Raft log; the simulator does that for the engines.
 */
final class FaultyDisks {
    private static final int DELAY_MILLIS = 0;
    private static final int FORCED = Long.BYTES;
    private static final int RELEASES = 2 * Long.BYTES;
    private static final int SECTOR_BYTES = 512;

    private final Path directory;

    /** The memory that each node shares with this test; see faulty-disk.c. */
    private final List<ByteBuffer> shared = new ArrayList<>();

    FaultyDisks(Path directory, int nodes) throws IOException, InterruptedException {
        this.directory = directory;
        ChildProcess.run(
                "'%s' -Wall -shared -fPIC -o '%s' src/test/c/faulty-disk.c"
                        .formatted(TestTools.program("gcc"), library()));
        for (int id = 0; id < nodes; id++) {
            try (var file = new RandomAccessFile(control(id).toFile(), "rw")) {
                shared.add(
                        file.getChannel()
                                .map(FileChannel.MapMode.READ_WRITE, 0, 3 * Long.BYTES)
                                .order(ByteOrder.nativeOrder()));
            }
        }
    }

    private Path library() {
        return directory.resolve("faulty-disk.so");
    }

    private Path control(int id) {
        return directory.resolve("disk-" + id);
    }

    /** Returns the words that run a program with a node's disk. */
    List<String> launcher(int id) {
        return List.of("env", "LD_PRELOAD=" + library(), "MORTISE_FAULTY_DISK=" + control(id));
    }

    void delay(int id, long millis) {
        shared.get(id).putLong(DELAY_MILLIS, millis);
    }

    void hang(int id) {
        delay(id, Long.MAX_VALUE);
    }

    /** Completes the forces in progress. Later ones are delayed as before. */
    void releaseOnce(int id) {
        shared.get(id).putLong(RELEASES, shared.get(id).getLong(RELEASES) + 1);
    }

    void heal(int id) {
        delay(id, 0);
    }

    /**
     * Erases about half of the unforced sectors in the Raft log of a node that has been killed.
     *
     * @return the number of sectors that have lost data
     */
    int loseUnforcedBytes(int id, Path data, Random random) throws IOException {
        long forced = shared.get(id).getLong(FORCED);
        int lost = 0;
        try (Stream<Path> files = Files.walk(data.resolve("cluster/raft"))) {
            for (Path segment :
                    files.filter(it -> it.endsWith("log_inprogress_" + (forced >> 32))).toList()) {
                byte[] bytes = Files.readAllBytes(segment);
                for (int from = (int) forced, to; from < bytes.length; from = to) {
                    to = Math.min(bytes.length, (from / SECTOR_BYTES + 1) * SECTOR_BYTES);
                    if (random.nextBoolean()
                            && IntStream.range(from, to).anyMatch(it -> bytes[it] != 0)) {
                        Arrays.fill(bytes, from, to, (byte) 0);
                        lost++;
                    }
                }
                Files.write(segment, bytes);
            }
        }
        return lost;
    }
}
