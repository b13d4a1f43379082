// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.simulation;

import io.mortise.spi.record.BatchHeader;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.SimulatedFileLayer.Write;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Corrupts batches on the disk while the broker is down. It must not do so while the broker runs,
 * because a running broker does not check a batch twice.
 */
final class Spoiler {
    private static final int KEPT_WRITES = 16;
    private static final int SECTOR = 512;

    private final SimulatedFileLayer disk;
    private final RandomGenerator random;
    private final Trace trace;
    private final Consumer<FoundBatch> damaged;
    private final Runnable startsMayBeLost;
    private final int most;
    private int damages;

    /**
     * @param damaged told of each batch that may be refused from now on
     * @param startsMayBeLost told when a write is gone that may say where a log starts
     * @param most how often it does something
     */
    Spoiler(
            SimulatedFileLayer disk,
            RandomGenerator random,
            Trace trace,
            Consumer<FoundBatch> damaged,
            Runnable startsMayBeLost,
            int most) {
        this.disk = disk.keepWrites(most > 0 ? KEPT_WRITES : 0);
        this.random = random;
        this.trace = trace;
        this.damaged = damaged;
        this.startsMayBeLost = startsMayBeLost;
        this.most = most;
    }

    /** How often it did. */
    int damages() {
        return damages;
    }

    /** Damages something, if there is anything. */
    void spoil() {
        if (damages == most) {
            return;
        }
        if (random.nextInt(3) > 0) {
            flipBit();
        } else {
            misdirectWrite();
        }
    }

    /** One bit of a batch is another, on the medium too. */
    private void flipBit() {
        List<String> paths = disk.files().stream().filter(Spoiler::holdsBatches).toList();
        if (paths.isEmpty()) {
            return;
        }
        String path = paths.get(random.nextInt(paths.size()));
        try {
            List<FoundBatch> found = FoundBatch.in(path, disk.bytes(path));
            if (!found.isEmpty()) {
                flipBit(path, found, found.get(random.nextInt(found.size())));
            }
        } catch (IOException e) {
            throw new IllegalStateException(path + " was listed", e);
        }
    }

    /**
     * One of the last writes of batches went elsewhere in its file, behind everything that is
     * there: its own sectors hold what was there before it. Not over other batches: whole ones of
     * another log in a damaged range cannot be told from those that were there.
     */
    private void misdirectWrite() {
        List<Write> writes = disk.lastWrites().stream().filter(this::isThere).toList();
        if (writes.isEmpty()) {
            return;
        }
        Write write = writes.get(random.nextInt(writes.size()));
        int length = write.after().length;
        try {
            byte[] file = disk.bytes(write.path());
            List<FoundBatch> found = FoundBatch.in(write.path(), file);
            if (found.stream().noneMatch(batch -> batch.overlaps(write.position(), length))) {
                return;
            }
            int went = behind(found, write.position() + length);
            disk.damage(write.path(), write.position(), write.before());
            if (went < file.length) {
                disk.damage(write.path(), went, write.after());
            }
            damages++;
            startsMayBeLost.run();
            trace.note("write went elsewhere", write.position(), went, write.path());
            for (FoundBatch batch : found) {
                if (batch.overlaps(write.position(), length)) {
                    damaged(found, batch);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException(write.path() + " was there", e);
        }
    }

    /** The first sector that holds nothing. */
    private static int behind(List<FoundBatch> found, int written) {
        int end = written;
        for (FoundBatch batch : found) {
            end = Math.max(end, batch.position() + batch.size());
        }
        return (end + SECTOR - 1) / SECTOR * SECTOR;
    }

    /** Whether a write holds batches and is still as it was written. */
    private boolean isThere(Write write) {
        if (!holdsBatches(write.path()) || write.position() < firstBatch(write.path())) {
            return false;
        }
        try {
            byte[] file = disk.bytes(write.path());
            int end = write.position() + write.after().length;
            return end <= file.length
                    && !Arrays.equals(write.before(), write.after())
                    && Arrays.equals(
                            file, write.position(), end, write.after(), 0, write.after().length);
        } catch (IOException gone) {
            return false;
        }
    }

    private static int firstBatch(String path) {
        return path.endsWith(".extent") ? FoundBatch.EXTENT_HEADER : SECTOR;
    }

    private static boolean holdsBatches(String path) {
        return path.endsWith(".commit") || path.endsWith(".extent") || path.endsWith(".pack");
    }

    private void flipBit(String path, List<FoundBatch> all, FoundBatch hit) throws IOException {
        int from = BatchHeader.ATTRIBUTES;
        int at = hit.position() + from + random.nextInt(hit.size() - from);
        disk.flipBit(path, at, random.nextInt(8));
        damages++;
        trace.note("bit flipped", hit.base(), at, path);
        damaged(all, hit);
    }

    /** With whatever the engine loses with it. */
    private void damaged(List<FoundBatch> all, FoundBatch hit) {
        for (FoundBatch batch : all) {
            if (batch.frame() == hit.frame()) {
                damaged.accept(batch);
            }
        }
    }
}
