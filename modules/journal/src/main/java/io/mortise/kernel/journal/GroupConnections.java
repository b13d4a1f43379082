// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.peer.PeerLink;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;
import io.netty.channel.EventLoop;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The streams from this node to all journal nodes. Their event loop starts with the first group,
 * and the state is confined to it.
 */
final class GroupConnections implements AutoCloseable {
    private final KnownGroups groups;
    private final PeerLink template;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Map<NodeConnection.Target, NodeConnection> nodes = new LinkedHashMap<>();
    private volatile Runnable listener = () -> {};

    // Changed under this object's lock.
    private volatile @Nullable PeerLink link;
    private boolean closed;

    /**
     * Begins to follow the groups.
     *
     * @param template a link with the cluster's key
     */
    GroupConnections(KnownGroups groups, PeerLink template, Scheduler scheduler, Clock clock) {
        this.clock = clock;
        this.groups = groups;
        this.template = template;
        this.scheduler = scheduler;
        groups.onChange(this::groupsChanged);
    }

    /** Runs a task on the loop at each tick, and whenever the nodes that take packs change. */
    void onChange(Runnable task) {
        listener = task;
    }

    private synchronized void groupsChanged() {
        if (link == null && !closed && !groups.present().isEmpty()) {
            link = template.newOutbound();
            var _ =
                    link.eventLoop()
                            .scheduleWithFixedDelay(
                                    this::tick,
                                    NodeConnection.TICK_MILLIS,
                                    NodeConnection.TICK_MILLIS,
                                    TimeUnit.MILLISECONDS);
        }
        if (link != null && !closed) {
            link.eventLoop().execute(this::follow);
        }
    }

    private void follow() {
        Set<NodeConnection.Target> wanted = new LinkedHashSet<>();
        for (JournalGroup group : groups.present()) {
            group.nodes()
                    .forEach(
                            it ->
                                    wanted.add(
                                            new NodeConnection.Target(
                                                    new StreamHello(group.id(), group.identity()),
                                                    it)));
        }
        List<NodeConnection> obsolete =
                nodes.values().stream().filter(it -> !wanted.contains(it.target)).toList();
        nodes.keySet().retainAll(wanted);
        wanted.forEach(
                target ->
                        nodes.computeIfAbsent(
                                target,
                                _ ->
                                        new NodeConnection(
                                                target,
                                                requireNonNull(link),
                                                scheduler,
                                                clock,
                                                () -> listener.run())));
        obsolete.forEach(NodeConnection::close);
        listener.run();
    }

    private void tick() {
        nodes.values().forEach(NodeConnection::tick);
        listener.run();
    }

    /**
     * Returns the event loop. Thread-safe.
     *
     * @throws RejectedExecutionException if the cluster has never had a group
     */
    EventLoop loop() {
        PeerLink open = link;
        if (open == null) {
            throw new RejectedExecutionException("the cluster has no journal group");
        }
        return open.eventLoop();
    }

    Collection<NodeConnection> all() {
        return nodes.values();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        PeerLink open = link;
        if (open != null) {
            open.close();
        }
    }
}
