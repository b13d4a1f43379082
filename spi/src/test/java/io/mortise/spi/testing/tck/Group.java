// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.testing.tck;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mortise.spi.Durability;
import io.mortise.spi.storage.LogSlice;
import io.mortise.spi.storage.LogStorage;
import io.mortise.spi.storage.StorageEngine;
import io.mortise.spi.testing.TestBatches;

import org.junit.jupiter.api.AfterEach;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The base class of the kit's test groups, with their shared helper methods. */
abstract class Group {
    static final int EPOCH = TestEnvironment.EPOCH;

    final LogStorageTck kit;
    private final List<TestEnvironment> worlds = new ArrayList<>();

    Group(LogStorageTck kit) {
        this.kit = kit;
    }

    @AfterEach
    final void closeWorlds() {
        worlds.forEach(TestEnvironment::close);
    }

    /** Creates a test environment whose engine is not yet open. It is closed after the test. */
    final TestEnvironment world(long seed) {
        var world = new TestEnvironment(kit, seed);
        worlds.add(world);
        return world;
    }

    /** Closes a test environment early, for tests that create many of them. */
    final void done(TestEnvironment world) {
        world.close();
        worlds.remove(world);
    }

    /** Returns the number of seeds to try: {@code count}, or 20 times that with {@code --deep}. */
    static int seeds(int count) {
        return Boolean.getBoolean("mortise.deep") ? count * 20 : count;
    }

    final Set<Durability> levels() {
        try (TestEnvironment world = new TestEnvironment(kit, 0);
                StorageEngine engine = world.open().engine()) {
            return Set.copyOf(engine.durabilities());
        } catch (IOException failure) {
            throw new AssertionError("the engine failed to open on an empty disk", failure);
        }
    }

    /** Returns the strongest durability level that the engine declares. */
    final Durability strongest() {
        Durability strongest = Durability.NONE;
        for (Durability each : levels()) {
            strongest = each.compareTo(strongest) > 0 ? each : strongest;
        }
        return strongest;
    }

    /** Skips the test unless the engine declares the durability level. */
    final void requireLevel(Durability level) {
        assumeTrue(
                levels().contains(level), () -> "the engine does not declare durability " + level);
    }

    /**
     * Skips the test unless the engine uses the simulated disk, on which faults can be injected.
     */
    final void requireSimulatedFiles() {
        assumeFalse(kit.keepsOwnFiles(), "the engine bypasses the simulated disk");
    }

    /** Skips the test unless the engine declares a durability level that survives a restart. */
    final void requireFiles() {
        assumeTrue(
                strongest().compareTo(Durability.OS) >= 0,
                "the engine declares neither durability OS nor DISK");
    }

    /**
     * Appends batches of one record each, ending a round after every {@code perRound} batches and
     * after the last. Returns the bytes of all batches.
     */
    static byte[] fill(TestEnvironment world, LogStorage log, int batches, int size, int perRound)
            throws IOException {
        var all = new ByteArrayOutputStream();
        for (int i = 0; i < batches; i++) {
            all.writeBytes(TestBatches.append(log, EPOCH, 1, size, log.endOffset()).array());
            if (i % perRound == perRound - 1) {
                world.round();
            }
        }
        world.round();
        return all.toByteArray();
    }

    /** Reads all bytes of a log from its start offset. */
    static byte[] all(LogStorage log) throws IOException {
        return TestBatches.readAll(log, log.startOffset(), 3000);
    }

    /** Returns open slices that together cover the whole log. The caller must close them. */
    static List<LogSlice> openSlices(LogStorage log) throws IOException {
        var slices = new ArrayList<LogSlice>();
        for (long next = log.startOffset();
                next < log.endOffset();
                next = slices.getLast().nextOffset()) {
            slices.add(log.read(next, Long.MAX_VALUE, 2500));
        }
        return slices;
    }

    /** Returns the concatenated bytes of the slices, and closes the slices. */
    static byte[] readAndClose(List<LogSlice> slices) throws IOException {
        var held = new ByteArrayOutputStream();
        for (LogSlice slice : slices) {
            held.writeBytes(TestBatches.bytes(slice));
            slice.close();
        }
        return held.toByteArray();
    }
}
