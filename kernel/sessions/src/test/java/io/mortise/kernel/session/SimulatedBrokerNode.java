// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.MemoryTopics;
import io.mortise.kernel.mirror.MirrorSource;
import io.mortise.kernel.mirror.Mirrors;
import io.mortise.kernel.stream.Encoded;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Uplink;
import io.mortise.spi.broker.Partition;
import io.mortise.spi.runtime.MemoryBudget;
import io.mortise.spi.testing.VolatileFileLayer;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;

/**
 * A broker node of a {@link World}: real borrowed sessions and mirrors, on a {@link SimulatedLink}
 * to real lending. It stands in for the leases and the metadata.
 */
final class SimulatedBrokerNode {
    private static final int MAX_OUTAGE_NANOS = 20_000_000;

    final SurvivingScheduler scheduler;
    final BorrowedSessions sessions;
    final List<Loop> loops = List.of(new Loop(), new Loop());

    private final World world;
    private final MemoryTopics topics;
    private final Uplink uplink;
    private final Mirrors mirrors;
    private @Nullable Borrower borrower;
    private @Nullable SimulatedLink link;
    private long term;

    /** An event loop that can hang. */
    final class Loop implements Executor {
        private final List<Runnable> delayed = new ArrayList<>();
        private boolean hangs;

        @Override
        public void execute(Runnable task) {
            if (hangs) {
                delayed.add(task);
            } else {
                scheduler.execute(task);
            }
        }

        void hang(boolean hanging) {
            hangs = hanging;
            delayed.forEach(scheduler::execute);
            delayed.clear();
        }
    }

    SimulatedBrokerNode(World world) {
        this.world = world;
        this.scheduler = new SurvivingScheduler(world.clock, world.scheduler);
        this.topics = new MemoryTopics(scheduler);
        DeliveryServices services =
                world.newServices(
                        topics, scheduler, new VolatileFileLayer(), MemoryBudget.UNLIMITED);
        this.uplink = new Uplink(scheduler::execute);
        this.mirrors = new Mirrors(services, uplink, topics::opened, 20_000, world.metrics);
        this.sessions =
                new BorrowedSessions(
                        services, uplink, SessionMetadata.EMPTY, () -> true, world.metrics);
    }

    Borrower borrower() {
        return requireNonNull(borrower);
    }

    Partition mirrorOf(Partition log) {
        return requireNonNull(requireNonNull(topics.find(log.topic().id())).partition(log.index()));
    }

    SimulatedLink link() {
        return requireNonNull(link);
    }

    /** Takes over the lease on a new active node, before its sessions start. */
    void register() {
        scheduler.restore();
        if (link != null) {
            closeNodeEnd(link);
            link = null;
        }
        borrower =
                new SessionLending(world.registry, world.services, world.metrics)
                        .add(world.scheduler::execute, ++term);
    }

    /** Replaces the stream. The bytes on their way are lost. */
    void reconnect() {
        if (link != null) {
            closeNodeEnd(link);
            link.active.close();
        }
        var next = new SimulatedLink(scheduler, world.scheduler, world.random);
        link = next;
        next.node.on(
                Op.METADATA,
                in -> new Encoded(Op.METADATA, in),
                (count, _) -> topics.follow(world.topics, count.bytes().readInt()));
        mirrors.follow(next.node);
        sessions.attach(next.node, term);
        uplink.use(next.node);

        var source =
                new MirrorSource(
                        world.services,
                        next.active,
                        () ->
                                next.active.send(
                                        new Encoded(
                                                Op.METADATA,
                                                Unpooled.copyInt(world.topics.every().size()))));
        source.flush();
        borrower().attach(next.active, source);
    }

    /** A stream closes by itself only if a handler throws, which it logs. */
    private static void closeNodeEnd(SimulatedLink link) {
        assertThat(link.node.isClosed() || link.active.isClosed())
                .as("a handler has failed")
                .isFalse();
        link.node.close();
    }

    /** Cuts one direction at a random byte of the coming frames, and reconnects soon after. */
    void cutSoon(Random random) {
        SimulatedLink current = link();
        long outageNanos = random.nextInt(MAX_OUTAGE_NANOS);
        Runnable reconnect =
                () -> {
                    if (current.equals(link)) {
                        reconnect();
                    }
                };
        (random.nextBoolean() ? current.up : current.down)
                .holdAfter(
                        random.nextInt(1 << random.nextInt(12)),
                        () -> scheduler.schedule(reconnect, outageNanos));
    }

    /** Ends the process without notice, and then its lease. */
    void kill() {
        closeNodeEnd(link());
        scheduler.stop();
        link().active.close();
        borrower().leaseEnded();
    }
}
