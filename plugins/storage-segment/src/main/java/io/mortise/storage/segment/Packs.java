// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.storage.segment;

import io.mortise.spi.runtime.FileLayer;
import io.mortise.spi.storage.CorruptLogException;
import io.mortise.spi.storage.StorageProblem;
import io.mortise.storage.segment.LogSeed.DataFrame;
import io.mortise.storage.segment.file.Checkpoint;
import io.mortise.storage.segment.file.Checkpoint.Packed;
import io.mortise.storage.segment.file.EpochRuns;
import io.mortise.storage.segment.file.PackFile;
import io.mortise.storage.segment.file.PackWriter;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Manages the engine's packs. A pack is deleted once no log references it and a checkpoint that
 * does not list it is durable. Guarded by the lock of {@link BackgroundTasks} once the engine is
 * open.
 *
 * <p>A log treats a piece of a pack like a piece of the commit log, as an entry in its overlay, so
 * reading, truncating, replacing and copying use the same code for both. When a log gets an extent
 * file, its packed data is moved there; otherwise large logs would keep many packs alive.
 *
 * <p>Only the checkpoint records which frames are live. A directory in each pack would list the
 * frames that were live when the pack was written, so data truncated since then would reappear once
 * the commit file that records the truncation is released. A sealed extent per log inside a pack
 * would need an index and a trailer for a few hundred bytes of batches.
 */
final class Packs {
    /**
     * The maximum number of packs below half the target size. If there are more, they are merged.
     */
    private static final int MAX_SMALL_PACKS = 8;

    private final FileLayer files;
    private final RandomGenerator random;
    private final long packBytes;
    private final DamageLog damage;
    private final TreeMap<Long, PackFile> packs = new TreeMap<>();

    /** The packs that the checkpoint in progress does not list. */
    private List<PackFile> unneeded = List.of();

    private long nextNumber = 1;

    Packs(FileLayer files, RandomGenerator random, SegmentSettings settings, DamageLog damage) {
        this.files = files;
        this.random = random;
        this.packBytes = settings.commitFileBytes();
        this.damage = damage;
    }

    /** Opens the packs that the checkpoint lists, and deletes all others. */
    void open(Checkpoint checkpoint) throws IOException {
        files.createDirectories(PackFile.DIRECTORY);
        var named = new HashSet<Long>();
        for (Checkpoint.Entry entry : checkpoint.entries()) {
            entry.packed().forEach(each -> named.add(each.pack()));
        }
        for (String name : files.list(PackFile.DIRECTORY)) {
            long number = PackFile.numberOf(name);
            nextNumber = Math.max(nextNumber, number + 1);
            if (!named.contains(number)) {
                files.delete(PackFile.DIRECTORY + "/" + name);
            }
        }
        for (long number : named) {
            nextNumber = Math.max(nextNumber, number + 1);
            packs.put(number, opened(number));
        }
    }

    private PackFile opened(long number) throws IOException {
        PackFile pack = PackFile.open(files, number);
        try {
            pack.check();
        } catch (CorruptLogException corrupt) {
            String path = PackFile.path(number);
            String problem = corrupt.getMessage() + "; its intact batches are still served";
            damage.found(new StorageProblem(null, path, -1, -1, problem, DamageLog.REMEDY));
        } catch (IOException refused) {
            pack.shared().release();
            throw refused;
        }
        return pack;
    }

    /** Converts a packed range from the checkpoint into a data frame. */
    DataFrame found(Packed packed) {
        PackFile pack = packs.get(packed.pack());
        if (pack == null) {
            throw new IllegalStateException("pack " + packed.pack() + " is not open");
        }
        return new DataFrame(
                pack,
                packed.position(),
                packed.length(),
                packed.base(),
                packed.end(),
                0,
                EpochRuns.UNKNOWN,
                packed.maxTimestampMillis());
    }

    /** Starts a new pack. */
    PackWriter begin() throws IOException {
        return new PackWriter(files, nextNumber++, random.nextLong());
    }

    /** Returns the size in bytes at which a pack is finished. */
    long packBytes() {
        return packBytes;
    }

    /** Registers a new pack, which must be durable. */
    void add(PackFile pack) {
        packs.put(pack.number(), pack);
    }

    /**
     * Returns the packs to rewrite: those that are more than half dead, and the small ones if there
     * are many. Their live data fills at most about one new pack.
     */
    Set<PackFile> toRewrite() {
        var chosen = new HashSet<PackFile>();
        long bytes = 0;
        for (PackFile pack : packs.values()) {
            long live = pack.liveBytes();
            if (live > 0 && live < pack.bytes() / 2 && bytes + live <= packBytes) {
                bytes += live;
                chosen.add(pack);
            }
        }
        List<PackFile> small =
                packs.values().stream()
                        .filter(pack -> pack.liveBytes() > 0 && pack.bytes() < packBytes / 2)
                        .toList();
        if (small.size() > MAX_SMALL_PACKS) {
            for (PackFile pack : small) {
                if (bytes + pack.liveBytes() <= packBytes && chosen.add(pack)) {
                    bytes += pack.liveBytes();
                }
            }
        }
        return chosen;
    }

    /**
     * Records the packs that no log references when a checkpoint is taken. Neither that checkpoint
     * nor a later one lists them.
     */
    void noteUnneeded() {
        unneeded = packs.values().stream().filter(pack -> pack.liveBytes() == 0).toList();
    }

    /** Deletes the unreferenced packs. Called once the checkpoint is durable. */
    void release() throws IOException {
        List<PackFile> gone = unneeded;
        unneeded = List.of();
        for (PackFile pack : gone) {
            files.delete(PackFile.path(pack.number()));
            packs.remove(pack.number());
            pack.shared().release();
        }
    }

    void close() {
        packs.values().forEach(pack -> pack.shared().release());
        packs.clear();
    }
}
