// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.simulation;

import io.mortise.kernel.cluster.group.SimulatedGroup;
import io.mortise.kernel.cluster.replication.ReplicaCopy;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.testing.FakeClock;
import io.mortise.spi.testing.SimulatedFileLayer;
import io.mortise.spi.testing.SimulatedFileLayer.Trouble;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One machine of the simulated cluster: its disk, its clock, its current fault, and the process
 * that is reopened whenever it has ended.
 */
final class SimulatedNode {
    private static final long MAX_DISK_DELAY_NANOS = 200_000_000;

    private static final List<Trouble> DISK_ERRORS =
            List.of(Trouble.IO_ERROR, Trouble.NO_SPACE, Trouble.SHORT_WRITE, Trouble.FAILED_FORCE);

    /** A condition that lasts for some steps. */
    enum Fault {
        NONE,
        DISK_ERRORS,
        DISK_FULL,
        DISK_SLOW,
        /** The engines' writers do not run. */
        WRITES_STALLED,
        /** No task of the node runs, but it still applies entries as far as it can. */
        PAUSED,
        ISOLATED,
        DOWN
    }

    final int nodeId;
    final FakeClock clock = new FakeClock();
    private final NodeProcess.Setup setup;
    private final SimulatedGroup group;
    private final RandomGenerator random;
    private final Trace trace;
    private SimulatedFileLayer disk;
    private final List<SimulatedNode> cluster;
    private ReplicaFaults faults = new ReplicaFaults();
    private int copies;
    private @Nullable NodeProcess process;
    private Fault fault = Fault.NONE;
    private int faultSteps;
    private boolean dying;

    /** The number of disk errors before the current process was opened. */
    private int earlierErrors;

    /** True if the disk has been full during the current process. */
    private boolean diskWasUnusable;

    SimulatedNode(
            int nodeId,
            NodeProcess.Setup setup,
            SimulatedGroup group,
            List<SimulatedNode> cluster,
            RandomGenerator random,
            Trace trace) {
        this.nodeId = nodeId;
        this.setup = setup;
        this.group = group;
        this.cluster = cluster;
        this.random = random;
        this.trace = trace;
        this.disk = new SimulatedFileLayer(random.nextLong()).slow(clock, MAX_DISK_DELAY_NANOS);
    }

    /** Returns the running process, or null while the node is down. */
    @Nullable NodeProcess process() {
        return process;
    }

    /** Returns true if a disk operation of the current process may have failed. */
    boolean diskHasFailed() {
        return diskWasUnusable || diskErrors() > earlierErrors;
    }

    int diskErrors() {
        return DISK_ERRORS.stream().mapToInt(disk::happened).sum();
    }

    /** Counts down the current fault, and opens the node if it is not running. */
    void nextStep() {
        if (fault != Fault.NONE && --faultSteps <= 0) {
            heal();
        }
        if (process == null && fault != Fault.DOWN) {
            open();
        }
    }

    private void open() {
        earlierErrors = diskErrors();
        diskWasUnusable = fault == Fault.DISK_FULL;
        try {
            var opened =
                    new NodeProcess(
                            nodeId,
                            setup,
                            disk,
                            clock,
                            random,
                            group.newLog(nodeId),
                            faults,
                            new OtherNodes());
            process = opened;
            trace.note("opened", opened.replicator.checkpointIndex(), 0, this);
        } catch (IOException e) {
            trace.note("cannot open", 0, 0, this + ": " + e);
            if (!diskHasFailed()) {
                throw new Violation(this + " cannot be opened on a healthy disk: " + e);
            }
            disk.killProcess();
        }
    }

    /** The sources of this node's copies. */
    private final class OtherNodes implements ReplicaCopy.Sources {
        /** The number of responses that one step of a copy may receive before it is delayed. */
        private static final int BURST = 4;

        private final ArrayDeque<Integer> burst = new ArrayDeque<>();
        private long firstCallNanos = -1;
        private long pacedBytes;

        @Override
        public List<Integer> candidates() {
            List<Integer> ids = new ArrayList<>();
            for (SimulatedNode other : cluster) {
                NodeProcess running = reach(other);
                if (running != null && !running.replicator.isCopying()) {
                    ids.add(random.nextInt(ids.size() + 1), other.nodeId);
                }
            }
            return ids;
        }

        private @Nullable NodeProcess reach(SimulatedNode other) {
            boolean cut =
                    dying
                            || fault == Fault.ISOLATED
                            || other.fault == Fault.ISOLATED
                            || other.fault == Fault.PAUSED;
            return cut ? null : other.process;
        }

        @Override
        public byte[] call(int sourceId, byte[] request) {
            NodeProcess source = reach(cluster.get(sourceId));
            if (source == null) {
                throw new RefusedException(Reason.BUSY, "it is unreachable");
            }
            byte[] response = source.replicator.serveCopy(request);
            checkRate(response.length);
            return setup.defect().changeCopyResponse(response);
        }

        private void checkRate(int responseBytes) {
            firstCallNanos = firstCallNanos < 0 ? clock.nanoTime() : firstCallNanos;
            burst.add(responseBytes);
            pacedBytes += burst.size() > BURST ? burst.remove() : 0;
            double seconds = (clock.nanoTime() - firstCallNanos) / 1e9;
            if (pacedBytes > seconds * setup.options().copyBytesPerSecond() + 1) {
                throw new Violation(
                        SimulatedNode.this
                                + " has copied "
                                + pacedBytes
                                + " B in "
                                + seconds
                                + " s");
            }
        }
    }

    /** Returns the number of copies that this node has completed. */
    int copies() {
        return copies;
    }

    /** Runs one task, and closes the process if it has ended. Returns false if there is none. */
    boolean runOne() {
        NodeProcess running = process;
        if (running == null
                || fault == Fault.PAUSED
                || !running.runOne(fault != Fault.WRITES_STALLED)) {
            return false;
        }
        String reason = running.endReason();
        if (reason != null) {
            trace.note("ended", running.term(), 0, this + ": " + reason);
            boolean cannotFollow =
                    running.joinRefused()
                            || reason.contains("for the local logs")
                            || reason.contains("its copy cannot be stored");
            if (reason.contains("but the cluster has committed it")
                    || reason.contains("is damaged")
                    || reason.contains("its metadata is missing")) {
                throw new Violation(this + " has lost records: " + reason);
            }
            copies += reason.equals(NodeProcess.COPIED) ? 1 : 0;
            if (cannotFollow && !diskHasFailed()) {
                throw new Violation(this + " leaves the group with a healthy disk: " + reason);
            }
            stop();
        }
        return true;
    }

    /** Closes the process in an orderly way. */
    void stop() {
        NodeProcess running = process;
        process = null;
        if (running != null) {
            running.close();
            disk.killProcess();
        }
    }

    /** Kills the process, and with {@code powerLoss} also discards what is not forced. */
    void crash(boolean powerLoss) {
        trace.note(powerLoss ? "power loss" : "kill", 0, 0, this);
        if (powerLoss) {
            disk.crash();
        } else {
            disk.killProcess();
        }
        kill();
    }

    /** Ends the process, and replaces the disk with an empty one. */
    void emptyDisk() {
        crash(true);
        heal();
        trace.note("empty disk", 0, 0, this);
        disk = new SimulatedFileLayer(random.nextLong()).slow(clock, MAX_DISK_DELAY_NANOS);
        group.emptyDisk(nodeId);
    }

    /** Ends the process without any further access to the disk, and releases its memory. */
    void kill() {
        if (process != null) {
            process.kill();
        }
        dying = true;
        stop();
        dying = false;
        faults = new ReplicaFaults();
    }

    /** Returns true while a killed process releases its memory, which logs meaningless errors. */
    boolean isDying() {
        return dying;
    }

    /** Replaces the current fault. */
    void inject(Fault next, int steps) {
        heal();
        trace.note("fault", next.ordinal(), steps, this + ": " + next);
        fault = next;
        faultSteps = steps;
        switch (next) {
            case DISK_ERRORS ->
                    disk.on(
                            DISK_ERRORS.get(random.nextInt(DISK_ERRORS.size())),
                            random.nextBoolean() ? 1_000 : 100);
            case DISK_FULL -> {
                diskWasUnusable = true;
                disk.capacityBytes(disk.usedBytes() + random.nextInt(20_000));
            }
            case DISK_SLOW -> disk.on(Trouble.SLOW, 200);
            case ISOLATED -> group.setIsolated(nodeId, true);
            case NONE, WRITES_STALLED, PAUSED, DOWN -> {}
        }
    }

    void heal() {
        fault = Fault.NONE;
        disk.calm();
        disk.on(Trouble.EARLY_WRITE_BACK, 50);
        disk.capacityBytes(Long.MAX_VALUE);
        group.setIsolated(nodeId, false);
    }

    @Override
    public String toString() {
        return "node " + nodeId;
    }
}
