// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.role;

import io.mortise.kernel.broker.BrokerOptions;
import io.mortise.kernel.broker.RunningNode;
import io.mortise.kernel.cluster.SiteSwitches;
import io.mortise.kernel.cluster.member.Predecessor;
import io.mortise.kernel.cluster.replication.ReplicaFaults;
import io.mortise.kernel.cluster.replication.Replicator;
import io.mortise.kernel.runtime.DedicatedThreads;
import io.mortise.kernel.runtime.PlainFailure;
import io.mortise.kernel.runtime.SoftHeapLimit;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs a cluster's member: joins the group, activates the node when it is elected, and reopens it
 * when it has lost leadership or failed. One thread takes all these steps, one after the other.
 *
 * <p>A node that has never joined in this process ends with its error, as a single node that cannot
 * start does. Later failures are retried, because a disk may recover.
 */
final class MemberSupervisor implements RunningNode {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSupervisor.class);
    private static final long READY_POLL_MILLIS = 10;
    private static final long FIRST_DELAY_MILLIS = 500;
    private static final long MAX_DELAY_MILLIS = 15_000;

    /** A node that was in the group for this long is reopened without delay. */
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After this time, a node gives up its leadership again for the same failure. */
    private static final long DECLINE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private sealed interface Event {}

    private record Entered() implements Event {}

    private record Refused(Throwable cause) implements Event {}

    private record Elected(long term) implements Event {}

    private record Ended(String why) implements Event {}

    private record Copied() implements Event {}

    private record Yielded() implements Event {}

    private record Promoted(Predecessor predecessor) implements Event {}

    private record Stop() implements Event {}

    /** The events of one opening. Those that arrive after it has been closed are never read. */
    private static final class Events implements Replicator.Listener {
        final BlockingQueue<Event> queue = new LinkedBlockingQueue<>();

        @Override
        public void elected(long term) {
            queue.add(new Elected(term));
        }

        @Override
        public void ended(String why) {
            queue.add(new Ended(why));
        }

        @Override
        public void copied() {
            queue.add(new Copied());
        }
    }

    private final BrokerOptions options;
    private final int nodeId;
    private final Clock clock;
    private final CompletableFuture<Void> terminated = new CompletableFuture<>();
    private final CountDownLatch stop = new CountDownLatch(1);
    private volatile Events events = new Events();
    private volatile MemberLifecycle current;

    // Used only by the supervising thread.
    private ReplicaFaults faults = new ReplicaFaults();
    private boolean hasJoined;
    private long delayMillis;
    private @Nullable String lastFailure;

    /**
     * The failures for which this node has recently given up a leadership. It does that once for
     * each, because the other nodes may have the same.
     */
    private final Set<String> declined = new HashSet<>();

    private long declinedNanos;

    /** Opens the node and its peer link. Does not wait for the other nodes. */
    MemberSupervisor(BrokerOptions options) throws IOException, InterruptedException {
        this.options = options;
        this.clock = options.clock();
        this.nodeId = options.config().nodeId();
        // A start that the configuration refuses must not touch the data directory.
        options.checkUsersFile(options.users());
        var _ = ConfiguredKey.load(options);
        new StandbyPromotion(options).resume();
        this.current = open();
        DedicatedThreads.start("mortise-cluster", this::run);
    }

    @Override
    public MemberLifecycle current() {
        return current;
    }

    @Override
    public CompletionStage<Void> terminated() {
        return terminated;
    }

    private MemberLifecycle open() throws IOException, InterruptedException {
        var fresh = new Events();
        events = fresh;
        var opened = new MemberLifecycle(options, fresh, faults);
        try {
            opened.connect(lastFailure)
                    .whenComplete(
                            (_, failure) ->
                                    fresh.queue.add(
                                            failure == null
                                                    ? new Entered()
                                                    : new Refused(failure)));
            opened.exit().thenAccept(it -> fresh.queue.add(new Refused(it.asException())));
            SiteSwitches switches = opened.cluster().switches();
            switches.yielding().thenRun(() -> fresh.queue.add(new Yielded()));
            switches.promotion().thenAccept(it -> fresh.queue.add(new Promoted(it)));
            return opened;
        } catch (IOException | RuntimeException failed) {
            opened.close();
            throw failed;
        }
    }

    private void run() {
        try {
            while (supervise() && reopen()) {
                // The node waits while it is open, so that it can report its status.
                LOG.info(
                        "Node {} is open again, and tries to rejoin its cluster in {} ms",
                        nodeId,
                        delayMillis);
                backOff();
            }
            terminated.complete(null);
        } catch (IOException | InterruptedException | RuntimeException | Error failed) {
            current.close();
            terminated.completeExceptionally(failed);
        }
    }

    /**
     * Runs the current opening until it is closed.
     *
     * @return true if the node must be reopened
     * @throws RefusedException if it cannot run without an operator
     */
    private boolean supervise() throws IOException, InterruptedException {
        long openedNanos = clock.nanoTime();
        String why = null;
        while (why == null && !stopping()) {
            switch (events.queue.take()) {
                case Entered _ when current.cluster().hasSingleNodeData() -> {
                    closeAfter("it has founded the cluster");
                    ClusterFounder.convert(options, current.cluster().members().roster());
                    return true;
                }
                case Copied _ -> {
                    closeAfter("it has completed a copy");
                    return true;
                }
                case Yielded _ -> {
                    lastFailure = "its cluster switches to a standby";
                    delayMillis = 0;
                    current.close();
                    return true;
                }
                case Promoted it -> {
                    closeAfter("it has been promoted");
                    new StandbyPromotion(options).run(it.predecessor());
                    faults = new ReplicaFaults();
                    return true;
                }
                case Entered _ -> why = join();
                case Refused it -> throw refusal(it.cause());
                case Elected it -> why = activate(it.term());
                case Ended it -> why = it.why();
                case Stop _ -> {}
            }
        }
        if (why == null) {
            current.close();
            return false;
        }
        LOG.warn("Node {} leaves its cluster and reopens, because {}", nodeId, why);
        lastFailure = why;
        current.abandon();
        if (clock.nanoTime() - openedNanos > STABLE_NANOS) {
            delayMillis = 0;
        }
        return true;
    }

    /** Closes the current opening after a step that is no failure. */
    private void closeAfter(String step) {
        lastFailure = step;
        delayMillis = 0;
        current.abandon();
    }

    /** Returns null on success, and otherwise the reason to reopen the node. */
    private @Nullable String join() {
        try {
            if (current.join()) {
                hasJoined = true;
                LOG.info(
                        "Node {} has joined its cluster of {} nodes",
                        nodeId,
                        current.cluster().size());
            }
            return null;
        } catch (IOException failed) {
            if (current.bundles().lackedEngine()) {
                // A copy waits for the jar, or brings metadata that no longer needs it.
                faults.requestCopy();
            } else if (!hasJoined) {
                throw new RefusedException(
                        Reason.NOT_READY,
                        "node "
                                + nodeId
                                + " cannot join its cluster: "
                                + PlainFailure.text(failed));
            }
            return PlainFailure.text(failed);
        }
    }

    /** Returns null on success, and otherwise the reason to reopen the node. */
    private @Nullable String activate(long term) throws InterruptedException {
        long electedNanos = clock.nanoTime();
        try {
            if (!current.cluster().switches().mayServe()) {
                LOG.info("Node {} is elected, but leaves the clients to another site", nodeId);
                return null;
            }
            LOG.info("Node {} is elected in term {} and starts serving clients", nodeId, term);
            SoftHeapLimit.expectRecovery();
            current.activate();
        } catch (IOException | RuntimeException failed) {
            if (Stages.cause(failed) instanceof RefusedException refused
                    && refused.refusal().reason() == Reason.INVALID_CONFIG) {
                throw refused;
            }
            LOG.debug("The activation in term {} failed", term, failed);
            return "it cannot start serving: " + PlainFailure.text(Stages.cause(failed));
        }
        while (!current.isReady() && events.queue.isEmpty()) {
            TimeUnit.MILLISECONDS.sleep(READY_POLL_MILLIS);
        }
        if (!events.queue.isEmpty()) {
            return null;
        }
        List<String> failures = current.failedServices();
        if (electedNanos - declinedNanos > DECLINE_NANOS) {
            declined.clear();
        }
        if (declined.addAll(failures)) {
            declinedNanos = electedNanos;
            return "another node may serve more: " + String.join(", and ", failures);
        }
        delayMillis = 0;
        LOG.info(
                "Node {} is active in term {}, and ready after {} ms",
                nodeId,
                term,
                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - electedNanos));
        current.announceConsole();
        return null;
    }

    /**
     * Opens the node again, with growing delays while it keeps failing. Returns false at a stop.
     */
    private boolean reopen() throws InterruptedException {
        while (!stopping()) {
            try {
                current = open();
                return true;
            } catch (IOException | RuntimeException failed) {
                LOG.error(
                        "Node {} cannot be opened; retrying in {} ms: {}",
                        nodeId,
                        delayMillis,
                        failed instanceof RefusedException
                                ? failed.getMessage()
                                : PlainFailure.text(failed));
                backOff();
            }
        }
        return false;
    }

    /** Waits for the current delay or a stop, and doubles the delay. */
    private void backOff() throws InterruptedException {
        var _ = stop.await(delayMillis, TimeUnit.MILLISECONDS);
        delayMillis = Math.clamp(2 * delayMillis, FIRST_DELAY_MILLIS, MAX_DELAY_MILLIS);
    }

    private boolean stopping() {
        return stop.getCount() == 0;
    }

    private static RefusedException refusal(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return cause instanceof RefusedException refused
                ? refused
                : new RefusedException(Reason.NOT_READY, PlainFailure.text(cause));
    }

    /** Stops the node and waits for that. An active node drains and hands its leadership over. */
    @Override
    public void close() {
        stop.countDown();
        events.queue.add(new Stop());
        terminated.exceptionally(_ -> null).join();
    }
}
