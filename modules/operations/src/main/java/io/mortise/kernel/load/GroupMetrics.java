// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.load;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.admin.GroupLag;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.metrics.MeteredScope;
import io.mortise.kernel.metrics.ReaderProgress;
import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topics;
import io.mortise.spi.protocol.ConsumerGroups;
import io.mortise.spi.protocol.ConsumerGroups.Group;
import io.mortise.spi.protocol.ConsumerGroups.Position;
import io.mortise.spi.runtime.Scheduler;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Reports the lag of consumer groups. The protocols are polled in the background, because a scrape
 * must not block, and the interval grows with the number of groups. Clients choose group names, so
 * only the groups with the highest lag get their own series.
 */
public final class GroupMetrics implements AutoCloseable {
    /** The maximum number of groups that get their own series. */
    static final int MAX_NAMED = 100;

    private static final int LONGEST_NAME = 255;
    private static final int GROUPS_PER_TICK = 500;
    private static final long TICK_SECONDS = 5;
    private static final Logger LOG = LoggerFactory.getLogger(GroupMetrics.class);

    /** A group, with the name of its protocol. */
    public record PolledGroup(String protocol, TenantId tenant, Group group) {}

    private record Name(String tenant, String group) {}

    private record State(Name name, long lag, boolean lagKnown, long members) {
        State plus(State other) {
            return new State(
                    name, lag + other.lag, lagKnown && other.lagKnown, members + other.members);
        }

        /** A positive lower bound is still reported, so that alerts on the lag keep firing. */
        double reportedLag() {
            return lagKnown || lag > 0 ? (double) lag : Double.NaN;
        }
    }

    private static final Comparator<State> FURTHEST_FIRST =
            Comparator.comparingLong(State::lag).reversed().thenComparing(it -> it.name().group());

    private final BrokerMetrics metrics;
    private final Supplier<Map<String, ConsumerGroups>> protocols;
    private final Supplier<Collection<TenantId>> tenants;
    private final Topics topics;
    private final BiConsumer<List<PolledGroup>, List<ReaderProgress>> observer;
    private final Registration ticks;
    private volatile Map<Name, State> named = Map.of();
    private volatile int groups;
    private volatile long lag;

    /** False if the last poll could not list all groups, and before the first one. */
    private volatile boolean totalsKnown;

    private volatile boolean closed;

    // Used only by the polling task.
    private final Map<Name, Registration> series = new HashMap<>();
    private int ticksToSkip;

    /**
     * Starts polling, which continues until this object is closed.
     *
     * @param protocols supplies the running protocols that have consumer groups, by name
     * @param observer receives all groups and their positions after each poll
     */
    public GroupMetrics(
            BrokerMetrics metrics,
            Scheduler scheduler,
            Supplier<Map<String, ConsumerGroups>> protocols,
            Supplier<Collection<TenantId>> tenants,
            Topics topics,
            BiConsumer<List<PolledGroup>, List<ReaderProgress>> observer) {
        this.observer = observer;
        this.metrics = metrics;
        this.protocols = protocols;
        this.tenants = tenants;
        this.topics = topics;
        metrics.kernel().gauge("mortise_consumer_groups", "Consumer groups", () -> total(groups));
        metrics.kernel()
                .gauge(
                        "mortise_consumer_groups_lag_records",
                        "Total lag of all consumer groups in records",
                        () -> total(lag));
        this.ticks = scheduler.repeat(this::tick, TimeUnit.SECONDS.toNanos(TICK_SECONDS));
    }

    private double total(long value) {
        return totalsKnown ? (double) value : Double.NaN;
    }

    private void tick() {
        if (ticksToSkip-- > 0) {
            return;
        }
        try {
            List<State> all = new ArrayList<>();
            List<ReaderProgress> positions = new ArrayList<>();
            List<PolledGroup> polled = new ArrayList<>();
            boolean complete = true;
            for (Map.Entry<String, ConsumerGroups> protocol : protocols.get().entrySet()) {
                for (TenantId tenant : tenants.get()) {
                    Collection<String> names = answer(protocol.getValue().groupNames(tenant));
                    if (names == null) {
                        complete = false;
                        continue;
                    }
                    for (Group group : ask(protocol.getValue(), tenant, names)) {
                        polled.add(new PolledGroup(protocol.getKey(), tenant, group));
                        all.add(measure(tenant, group, positions));
                    }
                }
            }
            show(all);
            totalsKnown = complete;
            observer.accept(polled, positions);
        } catch (TimeoutException slow) {
            named = Map.of();
            totalsKnown = false;
            LOG.debug("The query for consumer groups timed out; their metrics are unknown", slow);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        ticksToSkip = groups / GROUPS_PER_TICK;
    }

    private List<Group> ask(ConsumerGroups protocol, TenantId tenant, Collection<String> names)
            throws InterruptedException, TimeoutException {
        List<Group> found = new ArrayList<>();
        for (String name : names) {
            Group group = closed ? null : answer(protocol.group(tenant, name));
            if (group != null) {
                found.add(group);
            }
        }
        return found;
    }

    private State measure(TenantId tenant, Group group, List<ReaderProgress> positions) {
        GroupLag behind = GroupLag.of(topics, tenant, group, _ -> true);
        for (GroupLag.PartitionLag each : behind.partitions()) {
            Position it = each.position();
            long finished = each.committed() ? it.offset() + it.confirmedBeyond() : -1;
            positions.add(
                    new ReaderProgress(
                            tenant,
                            group.name(),
                            it.topic(),
                            finished,
                            each.lag(),
                            behind.known()));
        }
        return new State(
                new Name(tenant.name(), group.name()),
                behind.total(),
                behind.known(),
                group.members().size());
    }

    /**
     * Waits for a query's result. Returns null if the query failed, for example because the group
     * was deleted or its plugin is stopping.
     */
    private static <T> @Nullable T answer(CompletionStage<T> asked)
            throws InterruptedException, TimeoutException {
        try {
            return asked.toCompletableFuture().get(TICK_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException refused) {
            LOG.debug(
                    "A consumer group is omitted from the metrics because its query failed",
                    refused);
            return null;
        }
    }

    private void show(List<State> all) {
        // Groups with the same name in different protocols share one series.
        Map<Name, State> byName = new HashMap<>();
        all.forEach(it -> byName.merge(it.name(), it, State::plus));
        Map<Name, State> furthest = new HashMap<>();
        byName.values().stream()
                .filter(it -> it.name().group().length() <= LONGEST_NAME)
                .sorted(FURTHEST_FIRST)
                .limit(MAX_NAMED)
                .forEach(it -> furthest.put(it.name(), it));
        for (Name name : List.copyOf(series.keySet())) {
            if (!furthest.containsKey(name)) {
                requireNonNull(series.remove(name)).close();
            }
        }
        named = furthest;
        groups = all.size();
        lag = all.stream().mapToLong(State::lag).sum();
        furthest.keySet().forEach(name -> series.computeIfAbsent(name, this::register));
    }

    private Registration register(Name name) {
        MeteredScope scope = metrics.scope();
        String[] labels = {"tenant", name.tenant(), "group", name.group()};
        scope.gauge(
                "mortise_consumer_group_lag_records",
                "Lag of a consumer group: records that it has not committed yet",
                () -> value(name, State::reportedLag),
                labels);
        scope.gauge(
                "mortise_consumer_group_members",
                "Clients in a consumer group",
                () -> value(name, it -> (double) it.members()),
                labels);
        return scope;
    }

    private double value(Name name, ToDoubleFunction<State> figure) {
        State state = named.get(name);
        return state == null ? Double.NaN : figure.applyAsDouble(state);
    }

    @Override
    public void close() {
        closed = true;
        ticks.close();
    }
}
