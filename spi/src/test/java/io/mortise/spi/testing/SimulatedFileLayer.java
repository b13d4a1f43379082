// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * A simulated disk that injects faults. Each kind of fault is off until a test enables it. All
 * faults derive from one seed, so the same calls in the same order produce the same faults. A crash
 * does not change which faults are enabled. Thread-safe.
 */
public final class SimulatedFileLayer extends VolatileFileLayer {
    /** The kinds of fault that can be injected while the disk is running. */
    public enum Trouble {
        /** An operation fails without any effect (EIO). */
        IO_ERROR,
        /** A write fails without any effect because the disk is full (ENOSPC). */
        NO_SPACE,
        /** A write fails after only part of the data is written. */
        SHORT_WRITE,
        /** An operation advances the fake clock by up to the maximum set with {@link #slow}. */
        SLOW,
        /** After a force, one bit of the file is flipped, both in memory and on the medium. */
        BIT_FLIP,
        /** A write goes to a random sector of its file instead of the intended position. */
        MISDIRECTED_WRITE,
        /**
         * A force fails. The unforced data never reaches the medium, and readers may no longer see
         * it.
         */
        FAILED_FORCE,
        /** Sectors reach the medium before they are forced. A correct engine tolerates this. */
        EARLY_WRITE_BACK
    }

    /**
     * A recorded write.
     *
     * @param before the previous contents of the range, with zeros beyond the end of the file
     * @param after the bytes that were written
     */
    @SuppressWarnings("ArrayRecordComponent") // Instances are never compared.
    public record Write(String path, int position, byte[] before, byte[] after) {}

    private static final int SECTOR = 512;

    private final Random random;
    private final ArrayDeque<Write> lastWrites = new ArrayDeque<>();
    private int keptWrites;
    private final Map<Trouble, Integer> perMille = new EnumMap<>(Trouble.class);
    private final Map<Trouble, Integer> happened = new EnumMap<>(Trouble.class);
    private FakeClock clock = new FakeClock();
    private long longestNanos;

    /** Creates a disk with no faults enabled. A crash keeps a random part of the unforced data. */
    public SimulatedFileLayer(long seed) {
        super(seed);
        random = new Random(~seed);
    }

    /** Enables a fault with the given probability per thousand operations to which it applies. */
    public synchronized SimulatedFileLayer on(Trouble trouble, int chancePerMille) {
        perMille.put(trouble, chancePerMille);
        return this;
    }

    /** Disables a fault. */
    public synchronized SimulatedFileLayer off(Trouble trouble) {
        perMille.remove(trouble);
        return this;
    }

    /** Disables all faults. */
    public synchronized void calm() {
        perMille.clear();
    }

    /** Sets the clock that slow operations advance, and the maximum delay in nanoseconds. */
    public synchronized SimulatedFileLayer slow(FakeClock fakeClock, long greatestNanos) {
        clock = fakeClock;
        longestNanos = greatestNanos;
        return this;
    }

    /** Returns how many times a fault has been injected. */
    public synchronized int happened(Trouble trouble) {
        return happened.getOrDefault(trouble, 0);
    }

    /** Starts recording up to the given number of most recent writes for {@link #lastWrites}. */
    public synchronized SimulatedFileLayer keepWrites(int most) {
        keptWrites = most;
        return this;
    }

    /**
     * Returns the recorded writes, oldest first, including those that a crash has since discarded.
     * A test can use them to simulate that one of the writes was misdirected.
     */
    public synchronized List<Write> lastWrites() {
        return List.copyOf(lastWrites);
    }

    private void keep(VolatileFile file, String path, ByteBuffer source, int position) {
        var before = new byte[source.remaining()];
        var ignored = file.read(ByteBuffer.wrap(before), position);
        var after = new byte[source.remaining()];
        source.get(source.position(), after);
        lastWrites.add(new Write(path, position, before, after));
        if (lastWrites.size() > keptWrites) {
            lastWrites.remove();
        }
    }

    @Override
    synchronized void check(Operation operation, String path) throws IOException {
        super.check(operation, path);
        if (meets(Trouble.SLOW)) {
            clock.advanceNanos(random.nextLong(longestNanos + 1));
        }
        if (meets(Trouble.IO_ERROR)) {
            throw new IOException(operation + " of '" + path + "': Input/output error");
        }
        if (operation == Operation.WRITE && meets(Trouble.NO_SPACE)) {
            throw new IOException("write to '" + path + "': No space left on device");
        }
    }

    @Override
    void write(VolatileFile file, String path, ByteBuffer source, int position) throws IOException {
        if (source.remaining() > 1 && meets(Trouble.SHORT_WRITE)) {
            int part = random.nextInt(source.remaining());
            file.write(source.slice(source.position(), part), position);
            throw new IOException(
                    "write to '" + path + "' ended after " + part + " bytes: Input/output error");
        }
        if (keptWrites > 0) {
            keep(file, path, source, position);
        }
        int sectors = file.size() / SECTOR;
        boolean strays = sectors > 1 && meets(Trouble.MISDIRECTED_WRITE);
        file.write(source, strays ? random.nextInt(sectors) * SECTOR : position);
        if (meets(Trouble.EARLY_WRITE_BACK)) {
            file.writeBack(random);
        }
    }

    @Override
    void force(VolatileFile file, String path) throws IOException {
        if (meets(Trouble.FAILED_FORCE)) {
            file.dropDirty(random);
            throw new IOException("force of '" + path + "': Input/output error");
        }
        super.force(file, path);
        if (file.size() > 0 && meets(Trouble.BIT_FLIP)) {
            file.flipBit(random.nextInt(file.size()), random.nextInt(8));
        }
    }

    private boolean meets(Trouble trouble) {
        Integer chance = perMille.get(trouble);
        if (chance == null || random.nextInt(1000) >= chance) {
            return false;
        }
        happened.merge(trouble, 1, Integer::sum);
        return true;
    }
}
