// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.journal;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.ClusterNode;
import io.mortise.kernel.cluster.ClusterStatus;
import io.mortise.kernel.cluster.peer.PeerClient;
import io.mortise.kernel.metadata.JournalGroup;
import io.mortise.kernel.node.NodeCore;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.Registration;
import io.mortise.spi.runtime.Clock;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Reports a journal node's group to the active node, and passes the orders on. It asks only the
 * members of its {@link MemberList}, so a copy of their disks elsewhere has no say. Thread-safe.
 */
final class GroupReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupReporter.class);
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** After this time without orders, all members are asked. */
    private static final long SEARCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long ALARM_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Answer(JournalGroup.Node member, GroupOrders orders, long nanos) {}

    private final NodeCore node;
    private final ClusterNode cluster;
    private final Ledgers ledgers;
    private final GroupLeadership leadership;
    private final LedgerAppends appends;
    private final Consumer<Refusal> exit;
    private final Clock clock;
    private final Scheduler scheduler;
    private final MemberList members;
    private final Map<JournalGroup.Node, PeerClient> clients = new ConcurrentHashMap<>();
    private final Set<JournalGroup.Node> asking = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();
    private final Registration ticking;
    private volatile @Nullable Answer last;

    /** The last time at which this node had no need to report, or got orders. */
    private volatile long quietNanos;

    /** Used only by the ticks. */
    private @Nullable String logged;

    GroupReporter(
            NodeCore node,
            ClusterNode cluster,
            Ledgers ledgers,
            GroupLeadership leadership,
            LedgerAppends appends,
            Consumer<Refusal> exit) {
        this.node = node;
        this.cluster = cluster;
        this.ledgers = ledgers;
        this.leadership = leadership;
        this.appends = appends;
        this.exit = exit;
        this.clock = node.environment().clock();
        this.scheduler = node.environment().scheduler();
        this.quietNanos = clock.nanoTime();
        this.members =
                new MemberList(
                        node.environment().metadata(),
                        requireNonNull(requireNonNull(node.config().cluster()).journal())
                                .meta()
                                .stream()
                                .map(it -> new JournalGroup.Node(it.id(), it.host(), it.port()))
                                .toList());
        this.ticking = scheduler.repeat(this::tick, TICK_NANOS);
    }

    private void tick() {
        try {
            GroupRecord.requireRole(node.config(), node.environment().metadata().image());
        } catch (RefusedException otherGroup) {
            exit.accept(otherGroup.refusal());
            return;
        }
        boolean leading = leadership.isLeading();
        if (!leading && (!cluster.members().hasEntered() || cluster.status().active() >= 0)) {
            last = null;
            quietNanos = clock.nanoTime();
            return;
        }
        var report =
                new GroupReport(
                        leadership.record(),
                        cluster.members().roster().group(),
                        leading ? describeGroup() : null);
        Answer known = last;
        boolean searches = known == null || clock.nanoTime() - known.nanos > SEARCH_NANOS;
        for (JournalGroup.Node member :
                searches ? members.all() : Set.of(requireNonNull(known).member)) {
            if (asking.add(member)) {
                scheduler.execute(() -> ask(member, report, leading));
            }
        }
        String problem = problem();
        if (problem != null && (logged == null || !searches) && !problem.equals(logged)) {
            LOG.warn("This journal group takes no writes: {}", problem);
        }
        logged = problem;
    }

    private GroupReport.Leader describeGroup() {
        List<ClusterStatus.NodeStatus> nodes = cluster.status().members();
        String full = leadership.checkDisks();
        long packsFrom = leadership.packsFrom();
        long commitNanos = appends.commitNanos();
        return new GroupReport.Leader(
                cluster.nodeId(),
                cluster.replicator().term(),
                cluster.members().roster().members().stream()
                        .map(it -> new JournalGroup.Node(it.nodeId(), it.host(), it.port()))
                        .toList(),
                nodes.stream()
                        .filter(ClusterStatus.NodeStatus::inSync)
                        .map(ClusterStatus.NodeStatus::id)
                        .collect(Collectors.toSet()),
                node.environment().metadata().featureLevel().number(),
                ledgers.bytes(),
                appends.writtenBytes(),
                ledgers.epochs().filter(it -> it >= packsFrom).min().orElse(Long.MAX_VALUE),
                full,
                leadership.takesPacks(),
                commitNanos == 0 ? null : TimeUnit.NANOSECONDS.toMillis(commitNanos),
                ledgers.space(packsFrom));
    }

    /** Only a leader keeps its connection, because the active node accepts few. Blocks. */
    private void ask(JournalGroup.Node member, GroupReport report, boolean leading) {
        PeerClient client =
                clients.computeIfAbsent(
                        member, it -> cluster.link().client(it.host(), it.port() + 1));
        boolean keeps = false;
        try {
            GroupOrders orders = Stages.join(client.call(GroupReport.CALL, report));
            keeps = leading;
            received(member, orders);
        } catch (RuntimeException e) {
            failures.put(member.id(), String.valueOf(Stages.cause(e).getMessage()));
        } finally {
            if (!keeps) {
                client.disconnect();
            }
            asking.remove(member);
        }
    }

    private void received(JournalGroup.Node member, GroupOrders orders) {
        switch (orders.outcome()) {
            case ACCEPTED -> leadership.obey(orders);
            case REFUSED -> leadership.refused();
            case REMOVED -> exit.accept(new Refusal(Reason.INVALID_CONFIG, orders.why()));
        }
        failures.clear();
        quietNanos = clock.nanoTime();
        last = new Answer(member, orders, quietNanos);
        if (orders.members() != null && leadership.isLeading()) {
            members.learn(orders.members());
        }
    }

    /** Returns why the members do not use this group, or null. */
    @Nullable String problem() {
        Answer known = last;
        if (clock.nanoTime() - quietNanos > ALARM_NANOS) {
            return "no member in cluster.meta answers as the active node. Check that list, and that"
                    + " the members have this release"
                    + failures.entrySet().stream()
                            .map(it -> "; node " + it.getKey() + ": " + it.getValue())
                            .collect(Collectors.joining());
        }
        return known != null && known.orders.outcome() == GroupOrders.Outcome.REFUSED
                ? known.orders.why()
                : null;
    }

    @Override
    public void close() {
        ticking.close();
    }
}
