// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.host.DeclaredQueue;
import io.mortise.protocol.amqp.host.VirtualHost;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.management.Clients;
import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.management.QueueRoutes;
import io.mortise.protocol.amqp.management.Totals;
import io.mortise.protocol.amqp.prometheus.Exposition.Type;
import io.mortise.protocol.amqp.prometheus.Families.ChannelState;
import io.mortise.protocol.amqp.prometheus.Families.ConnectionState;
import io.mortise.protocol.amqp.prometheus.Families.QueueState;
import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.protocol.amqp.routing.Exchange;
import io.mortise.protocol.amqp.session.ClientChannel;
import io.mortise.protocol.amqp.session.Transaction;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Broker.Member;
import io.mortise.spi.broker.NodeResources.Disk;
import io.mortise.spi.queue.QueueCounts;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Collects the metrics for one scrape request. Its methods block. */
final class Scrape {
    private static final String PREFIX = "rabbitmq_";
    private static final String DETAILED = "rabbitmq_detailed_";
    private static final String CLUSTER = "rabbitmq_cluster_";

    private final ManagementContext inside;
    private final NodeMetrics node;
    private final Exposition out = new Exposition();

    /**
     * The passive node that is scraped, or null for this node. It reports only its process and
     * disks, because dashboards add up the figures of all nodes.
     */
    private final @Nullable Member passive;

    Scrape(ManagementContext inside, int relayNodeId) {
        this.passive = inside.otherMember(relayNodeId);
        this.inside = inside;
        this.node = new NodeMetrics(inside);
    }

    /**
     * Returns all metrics.
     *
     * @param perObject whether to write a sample for each queue, channel and connection instead of
     *     sums
     */
    String all(boolean perObject) {
        String endpoint = perObject ? "per-object" : "aggregated";
        if (passive != null) {
            writePassive(passive, endpoint, PREFIX, _ -> true);
            if (passive.resources() != null) {
                diskAlarm(passive.resources().disks());
            }
            return out.toString();
        }
        node.identity(out, endpoint);
        List<QueueState> queues = queues(inside.hosts().all(), null, perObject);
        List<ChannelState> channels = channels();
        List<ConnectionState> connections = connections();
        node.families(out, PREFIX, _ -> true);
        write(Families.OF_QUEUES, queues, perObject ? QueueState::labels : null);
        write(Families.OF_CHANNELS, channels, perObject ? ChannelState::labels : null);
        write(Families.OF_CONNECTIONS, connections, perObject ? ConnectionState::labels : null);
        int consumers = channels.stream().mapToInt(ChannelState::consumers).sum();
        total("connections", "Connections", connections.size());
        total("channels", "Channels", channels.size());
        total("consumers", "Consumers", consumers);
        total("queues", "Queues", queues.size());
        diskAlarm(inside.disks());
        long publishers =
                channels.stream().filter(it -> it.flow().get(Step.PUBLISHED.ordinal()) > 0).count();
        node.global(out, (int) publishers, consumers);
        return out.toString();
    }

    private void writePassive(
            Member member, String endpoint, String prefix, Predicate<String> wanted) {
        node.passiveIdentity(out, endpoint, ManagementContext.nodeName(member.id()));
        if (member.resources() != null) {
            node.resources(out, prefix, wanted, member.resources());
        }
    }

    private void diskAlarm(List<Disk> disks) {
        total(
                "alarms_free_disk_space_watermark",
                "1 if a disk alarm is in effect",
                inside.alarms(disks).isEmpty() ? 0 : 1);
    }

    private void total(String name, String help, int value) {
        out.begin(PREFIX + name, Type.GAUGE, help);
        out.sample(PREFIX + name, List.of(), value);
    }

    /**
     * Writes metric families.
     *
     * @param labels returns the labels of an object; null to write sums
     */
    private <T> void write(
            Map<String, List<Metric<T>>> families,
            List<T> all,
            @Nullable Function<T, List<String>> labels) {
        for (List<Metric<T>> family : families.values()) {
            for (Metric<T> metric : family) {
                if (labels == null) {
                    metric.sum(out, PREFIX, all);
                } else {
                    metric.each(out, PREFIX, all, labels);
                }
            }
        }
    }

    /**
     * Returns the selected families, with a sample for each object.
     *
     * @param virtualHosts the virtual hosts to include, or empty for all
     * @param queue a pattern to find in queue names, or null for all queues
     */
    String detailed(Set<String> families, Set<String> virtualHosts, @Nullable Pattern queue) {
        if (passive != null) {
            writePassive(passive, "detailed", DETAILED, families::contains);
            return out.toString();
        }
        node.identity(out, "detailed");
        node.families(out, DETAILED, families::contains);
        List<TenantId> tenants =
                inside.hosts().all().stream()
                        .filter(
                                it ->
                                        virtualHosts.isEmpty()
                                                || virtualHosts.contains(VirtualHosts.name(it)))
                        .toList();
        chosen(
                Families.OF_QUEUES,
                families,
                () -> queues(tenants, queue, families.contains("queue_metrics")),
                QueueState::labels);
        chosen(Families.OF_CHANNELS, families, this::channels, ChannelState::labels);
        chosen(Families.OF_CONNECTIONS, families, this::connections, ConnectionState::labels);
        cluster(families::contains, tenants);
        return out.toString();
    }

    private <T> void chosen(
            Map<String, List<Metric<T>>> known,
            Set<String> wanted,
            Supplier<List<T>> all,
            Function<T, List<String>> labels) {
        List<T> found = null;
        for (Map.Entry<String, List<Metric<T>>> family : known.entrySet()) {
            if (wanted.contains(family.getKey())) {
                found = found == null ? all.get() : found;
                for (Metric<T> metric : family.getValue()) {
                    metric.each(out, DETAILED, found, labels);
                }
            }
        }
    }

    private void cluster(Predicate<String> wanted, List<TenantId> tenants) {
        if (wanted.test("vhost_status")) {
            out.begin(CLUSTER + "vhost_status", Type.GAUGE, "1 if the virtual host is running");
            for (TenantId tenant : tenants) {
                out.sample(
                        CLUSTER + "vhost_status", List.of("vhost", VirtualHosts.name(tenant)), 1);
            }
        }
        if (wanted.test("exchange_bindings")) {
            exchanges("exchange_bindings", "Bindings from an exchange", tenants, true);
        }
        if (wanted.test("exchange_names")) {
            exchanges("exchange_name", "1 for each exchange", tenants, false);
        }
    }

    private void exchanges(String name, String help, List<TenantId> tenants, boolean counts) {
        out.begin(CLUSTER + name, Type.GAUGE, help);
        for (TenantId tenant : tenants) {
            VirtualHost host = inside.hosts().of(tenant);
            Map<String, Integer> bindings = new HashMap<>();
            if (counts) {
                for (Binding binding : host.table().bindings()) {
                    bindings.merge(binding.source(), 1, Integer::sum);
                }
            }
            for (Exchange exchange : host.table().exchanges()) {
                List<String> labels =
                        List.of(
                                "vhost", VirtualHosts.name(tenant),
                                "exchange", exchange.name(),
                                "type", exchange.type().wireName());
                out.sample(
                        CLUSTER + name,
                        labels,
                        counts ? bindings.getOrDefault(exchange.name(), 0) : 1);
            }
        }
    }

    // Snapshots

    private List<QueueState> queues(
            List<TenantId> tenants, @Nullable Pattern named, boolean withHeadTimestamp) {
        List<CompletableFuture<@Nullable QueueState>> asked = new ArrayList<>();
        for (TenantId tenant : tenants) {
            VirtualHost host = inside.hosts().of(tenant);
            for (DeclaredQueue queue : QueueRoutes.all(host)) {
                if (named == null || named.matcher(queue.name()).find()) {
                    var pending =
                            withHeadTimestamp
                                    ? Totals.countsWithHeadTimestamp(queue, host)
                                    : Totals.counts(queue, host);
                    asked.add(pending.thenApply(counts -> state(host, queue, counts)));
                }
            }
        }
        List<QueueState> found = new ArrayList<>();
        for (CompletableFuture<@Nullable QueueState> each : asked) {
            QueueState state = each.join();
            if (state != null) {
                found.add(state);
            }
        }
        return found;
    }

    private static @Nullable QueueState state(
            VirtualHost host, DeclaredQueue queue, @Nullable QueueCounts counts) {
        return counts == null
                ? null
                : new QueueState(host.name(), queue.name(), counts, queue.flowSoFar());
    }

    private List<ChannelState> channels() {
        return new Clients(inside.loops())
                .gather(
                        (connection, all) ->
                                connection.channels().forEach(it -> all.add(state(it))));
    }

    private static ChannelState state(ClientChannel channel) {
        Transaction transaction = channel.transaction();
        return new ChannelState(
                channel.connection().name() + " (" + channel.number() + ")",
                channel.connection().virtualHost(),
                channel.consumers().size(),
                channel.unsettled().count(),
                channel.confirms().unanswered(),
                transaction == null ? 0 : transaction.messages(),
                transaction == null ? 0 : transaction.settlements(),
                channel.channelPrefetch(),
                Arrays.stream(Step.values()).map(channel.flow()::of).toList());
    }

    private List<ConnectionState> connections() {
        return new Clients(inside.loops())
                .gather(
                        (it, all) ->
                                all.add(
                                        new ConnectionState(
                                                it.name(),
                                                it.channels().size(),
                                                it.receivedBytes(),
                                                it.outbox().sentBytes(),
                                                it.reads(),
                                                it.outbox().writes())));
    }
}
