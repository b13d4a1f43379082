// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.prometheus;

import io.mortise.protocol.amqp.management.ManagementContext;
import io.mortise.protocol.amqp.management.ProcessFigures;
import io.mortise.protocol.amqp.prometheus.Exposition.Type;
import io.mortise.protocol.amqp.traffic.Flow;
import io.mortise.protocol.amqp.traffic.Flow.Step;
import io.mortise.protocol.amqp.traffic.Sizes;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.protocol.amqp.traffic.Traffic.Event;
import io.mortise.protocol.amqp.traffic.Traffic.QueueType;
import io.mortise.spi.broker.NodeResources;

import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The metrics of this node and its global message counters. */
final class NodeMetrics {
    private static final String PREFIX = "rabbitmq_";
    private static final List<String> PROTOCOL = List.of("protocol", "amqp091");

    private final ManagementContext inside;
    private final Traffic traffic;

    NodeMetrics(ManagementContext inside) {
        this.inside = inside;
        this.traffic = inside.traffic();
    }

    /**
     * Writes the build and identity metrics.
     *
     * @param endpoint the name of the requested endpoint
     */
    void identity(Exposition out, String endpoint) {
        String name = PREFIX + "build_info";
        out.begin(name, Type.UNTYPED, "Versions");
        out.sample(
                name,
                List.of(
                        "rabbitmq_version", ManagementContext.RABBITMQ,
                        "prometheus_plugin_version", ManagementContext.version(),
                        "erlang_version", ProcessFigures.platform(),
                        "product_name", "Mortise",
                        "product_version", ManagementContext.version()),
                1);
        identity(out, endpoint, inside.nodeName());
    }

    /**
     * Identifies another node, without the versions of its software. Dashboards count the nodes by
     * this.
     */
    void passiveIdentity(Exposition out, String endpoint, String nodeName) {
        String name = PREFIX + "build_info";
        out.begin(name, Type.UNTYPED, "Versions");
        out.sample(
                name,
                List.of("rabbitmq_version", ManagementContext.RABBITMQ, "product_name", "Mortise"),
                1);
        identity(out, endpoint, nodeName);
    }

    /** Writes the sample by which dashboards assign a scrape to its node and cluster. */
    private void identity(Exposition out, String endpoint, String nodeName) {
        String name = PREFIX + "identity_info";
        out.begin(name, Type.UNTYPED, "Node and cluster");
        out.sample(
                name,
                List.of(
                        "rabbitmq_node",
                        nodeName,
                        "rabbitmq_cluster",
                        inside.hosts().parameters().clusterName(),
                        "rabbitmq_cluster_permanent_id",
                        inside.broker().clusterId(),
                        "rabbitmq_endpoint",
                        endpoint),
                1);
    }

    /** Writes the metrics of a node's process and disks. */
    void resources(Exposition out, String prefix, Predicate<String> wanted, NodeResources node) {
        if (wanted.test("node_coarse_metrics")) {
            gauge(out, prefix, "process_open_fds", "Open files", node.openFiles());
            gauge(out, prefix, "process_resident_memory_bytes", "Heap in use", node.heapBytes());
            gauge(
                    out,
                    prefix,
                    "disk_space_available_bytes",
                    "Free bytes on the fullest disk that stores messages",
                    ManagementContext.freeBytes(node));
            gauge(out, prefix, "erlang_processes_used", "Threads", node.threads());
        }
        if (wanted.test("node_metrics")) {
            gauge(out, prefix, "process_max_fds", "Maximum number of open files", node.maxFiles());
            gauge(
                    out,
                    prefix,
                    "resident_memory_limit_bytes",
                    "Maximum heap size",
                    node.maxHeapBytes());
            gauge(
                    out,
                    prefix,
                    "disk_space_available_limit_bytes",
                    "Free bytes below which publishers are blocked",
                    inside.settings().diskFreeLimitBytes());
            gauge(
                    out,
                    prefix,
                    "erlang_processes_limit",
                    "Maximum number of threads",
                    ProcessFigures.mostThreads());
            String uptime = prefix + "erlang_uptime_seconds";
            out.begin(uptime, Type.GAUGE, "Seconds since the process started");
            out.sample(uptime, List.of(), node.uptimeMillis() / 1000.0);
        }
    }

    /**
     * Writes the node's metric families.
     *
     * @param wanted selects the families by name
     */
    void families(Exposition out, String prefix, Predicate<String> wanted) {
        if (wanted.test("connection_churn_metrics")) {
            event(out, prefix, "connections_opened", Event.CONNECTION_OPENED);
            event(out, prefix, "connections_closed", Event.CONNECTION_CLOSED);
            event(out, prefix, "channels_opened", Event.CHANNEL_OPENED);
            event(out, prefix, "channels_closed", Event.CHANNEL_CLOSED);
            event(out, prefix, "queues_declared", Event.QUEUE_DECLARED);
            event(out, prefix, "queues_created", Event.QUEUE_CREATED);
            event(out, prefix, "queues_deleted", Event.QUEUE_DELETED);
        }
        resources(out, prefix, wanted, inside.resources());
        if (wanted.test("node_coarse_metrics")) {
            out.begin(
                    prefix + "erlang_gc_runs_total", Type.COUNTER, "Runs of the garbage collector");
            out.sample(prefix + "erlang_gc_runs_total", List.of(), ProcessFigures.collections());
        }
        if (wanted.test("node_metrics")) {
            gauge(
                    out,
                    prefix,
                    "erlang_scheduler_run_queue",
                    "Tasks that wait for an event loop",
                    inside.waitingTasks());
        }
        if (wanted.test("auth_attempt_metrics")) {
            long refused = inside.counters().refusedLogins().value();
            long taken = traffic.of(Event.LOGGED_IN);
            count(out, prefix + "auth_attempts_total", "Logins tried", PROTOCOL, refused + taken);
            count(out, prefix + "auth_attempts_succeeded_total", "Logins", PROTOCOL, taken);
            count(out, prefix + "auth_attempts_failed_total", "Logins refused", PROTOCOL, refused);
        }
    }

    private void event(Exposition out, String prefix, String name, Event event) {
        String what = name.replace('_', ' ') + " since the start";
        count(out, prefix + name + "_total", what, List.of(), traffic.of(event));
    }

    private static void gauge(Exposition out, String prefix, String name, String help, long value) {
        out.begin(prefix + name, Type.GAUGE, help);
        out.sample(prefix + name, List.of(), value);
    }

    private static void count(
            Exposition out, String name, String help, List<String> labels, long value) {
        out.begin(name, Type.COUNTER, help);
        out.sample(name, labels, value);
    }

    /** Writes the global counters by protocol and queue type. */
    void global(Exposition out, int publishers, int consumers) {
        Flow published = traffic.published();
        ofProtocol(out, "messages_received", "Published", published.of(Step.PUBLISHED));
        ofProtocol(
                out,
                "messages_received_confirm",
                "Published on channels with confirms",
                published.of(Step.PUBLISHED_TO_CONFIRM));
        ofProtocol(out, "messages_confirmed", "Confirmed", published.of(Step.CONFIRMED));
        ofProtocol(
                out,
                "messages_routed",
                "Messages routed, counted once for each queue",
                published.of(Step.ROUTED));
        ofProtocol(
                out,
                "messages_unroutable_dropped",
                "Unroutable messages dropped",
                published.of(Step.DROPPED));
        ofProtocol(
                out,
                "messages_unroutable_returned",
                "Unroutable messages returned to the publisher",
                published.of(Step.RETURNED));
        ofTypes(out, "messages_delivered", "Sent to clients", Flow::handedOut);
        ofTypes(
                out,
                "messages_delivered_consume_manual_ack",
                "Messages delivered with manual acknowledgement",
                Step.DELIVERED);
        ofTypes(
                out,
                "messages_delivered_consume_auto_ack",
                "Messages delivered with automatic acknowledgement",
                Step.DELIVERED_SETTLED);
        ofTypes(
                out,
                "messages_delivered_get_manual_ack",
                "Messages fetched by basic.get with manual acknowledgement",
                Step.TAKEN);
        ofTypes(
                out,
                "messages_delivered_get_auto_ack",
                "Messages fetched by basic.get with automatic acknowledgement",
                Step.TAKEN_SETTLED);
        ofTypes(out, "messages_get_empty", "basic.get that found nothing", Step.FOUND_EMPTY);
        ofTypes(out, "messages_redelivered", "Sent again", Step.REDELIVERED);
        ofTypes(out, "messages_acknowledged", "Acknowledged", Step.ACKNOWLEDGED);
        out.begin(PREFIX + "global_publishers", Type.GAUGE, "Channels that have published");
        out.sample(PREFIX + "global_publishers", PROTOCOL, publishers);
        out.begin(PREFIX + "global_consumers", Type.GAUGE, "Consumers");
        out.sample(PREFIX + "global_consumers", PROTOCOL, consumers);
        sizes(out);
    }

    private static void ofProtocol(Exposition out, String name, String help, long value) {
        count(out, PREFIX + "global_" + name + "_total", help, PROTOCOL, value);
    }

    private void ofTypes(Exposition out, String name, String help, Step step) {
        ofTypes(out, name, help, flow -> flow.of(step));
    }

    private void ofTypes(Exposition out, String name, String help, ToLongFunction<Flow> value) {
        String whole = PREFIX + "global_" + name + "_total";
        out.begin(whole, Type.COUNTER, help);
        for (QueueType type : QueueType.values()) {
            String known = "rabbit_" + type.name().toLowerCase(Locale.ROOT) + "_queue";
            List<String> labels = List.of("protocol", "amqp091", "queue_type", known);
            out.sample(whole, labels, value.applyAsLong(traffic.from(type)));
        }
    }

    private void sizes(Exposition out) {
        String name = PREFIX + "message_size_bytes";
        Sizes sizes = traffic.sizes();
        out.begin(name, Type.HISTOGRAM, "Payload sizes of published messages");
        long sum = 0;
        for (int i = 0; i < Sizes.classes(); i++) {
            sum += sizes.of(i);
            List<String> labels = List.of("protocol", "amqp091", "le", text(Sizes.bound(i)));
            out.sample(name + "_bucket", labels, sum);
        }
        out.sample(name + "_sum", PROTOCOL, sizes.bytes());
        out.sample(name + "_count", PROTOCOL, sum);
    }

    /** Formats a bucket bound as dashboards do, because Prometheus compares labels as text. */
    private static String text(double bound) {
        return Double.isInfinite(bound)
                ? "+Inf"
                : bound < 1e6 ? Double.toString(bound) : "%.0e".formatted(bound);
    }
}
