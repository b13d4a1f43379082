// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.management;

import io.mortise.protocol.amqp.handler.LoopHandlers;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.AmqpSettings;
import io.mortise.protocol.amqp.session.ConnectionLoop;
import io.mortise.protocol.amqp.session.Counters;
import io.mortise.protocol.amqp.session.Usage;
import io.mortise.protocol.amqp.traffic.Traffic;
import io.mortise.spi.Refusal;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.broker.Broker.LogDirectory;
import io.mortise.spi.broker.Broker.Member;
import io.mortise.spi.broker.NodeResources;
import io.mortise.spi.broker.NodeResources.Disk;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Principal;
import io.netty.util.concurrent.SingleThreadEventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/**
 * The parts of the plugin and the broker that the management API reads and changes.
 *
 * @param loops supplies the event loops that currently have clients
 */
public record ManagementContext(
        ProtocolContext context,
        AmqpSettings settings,
        Counters counters,
        Usage usage,
        Traffic traffic,
        VirtualHosts hosts,
        Supplier<Collection<ConnectionLoop>> loops) {
    /** The RabbitMQ version whose API is emulated. */
    public static final String RABBITMQ = AmqpSettings.RABBITMQ_VERSION;

    private static final String NODE_PREFIX = "mortise@";
    private static final String RABBIT_PREFIX = "rabbit@";

    /** Mortise's own version. */
    public static String version() {
        String version = ManagementContext.class.getPackage().getImplementationVersion();
        return version == null ? "0.0.0" : version;
    }

    public Broker broker() {
        return context.broker();
    }

    /** Returns this node's name in RabbitMQ's format. */
    public String nodeName() {
        return nodeName(broker().self().id());
    }

    public static String nodeName(int nodeId) {
        return NODE_PREFIX + nodeId;
    }

    /**
     * Resolves the names of tools that can ask only for {@code rabbit@HOST}. A single node answers
     * to every host; in a cluster, the host must be a node id. Other names are returned unchanged.
     */
    String resolveNodeName(String name) {
        if (!name.startsWith(RABBIT_PREFIX)) {
            return name;
        }
        return broker().otherMembers().isEmpty()
                ? nodeName()
                : NODE_PREFIX + name.substring(RABBIT_PREFIX.length());
    }

    static List<String> nodeNames(List<Integer> nodeIds) {
        return nodeIds.stream().map(ManagementContext::nodeName).toList();
    }

    /** Returns the other member of the cluster that has this id, or null if there is none. */
    public @Nullable Member otherMember(int nodeId) {
        return broker().otherMembers().stream()
                .filter(it -> it.id() == nodeId)
                .findFirst()
                .orElse(null);
    }

    /** Measures this node's process and disks. May block. */
    public NodeResources resources() {
        return new NodeResources(
                ProcessHandle.current().pid(),
                ProcessFigures.uptimeMillis(),
                Runtime.getRuntime().availableProcessors(),
                ProcessFigures.heapBytes(),
                ProcessFigures.mostHeapBytes(),
                ProcessFigures.openFiles(),
                ProcessFigures.mostFiles(),
                (int) ProcessFigures.threads(),
                disks());
    }

    /** Measures this node's log directories. May block. */
    public List<Disk> disks() {
        return broker().logDirectories().stream().map(ManagementContext::disk).toList();
    }

    private static Disk disk(LogDirectory directory) {
        Refusal offline = directory.offline();
        return new Disk(
                directory.path(),
                offline == null ? null : offline.message(),
                directory.usableBytes() == 0,
                directory.totalBytes(),
                directory.usableBytes());
    }

    /** Returns an alarm text for each log directory that is offline or nearly full. */
    public List<String> alarms(List<Disk> disks) {
        List<String> alarms = new ArrayList<>();
        for (Disk disk : disks) {
            long free = disk.freeBytes();
            if (disk.offline() != null) {
                alarms.add(disk.offline());
            } else if (free >= 0 && (disk.full() || free < settings.diskFreeLimitBytes())) {
                alarms.add(free + " bytes are free in " + disk.path());
            }
        }
        return alarms;
    }

    /** Returns the free bytes on a node's fullest message disk, or 0 if unknown. */
    public static long freeBytes(NodeResources node) {
        return node.disks().stream()
                .mapToLong(Disk::freeBytes)
                .filter(bytes -> bytes >= 0)
                .min()
                .orElse(0);
    }

    /** Returns the number of pending tasks on all event loops. */
    public long waitingTasks() {
        return loops().get().stream()
                .map(ConnectionLoop::executor)
                .mapToLong(
                        it -> it instanceof SingleThreadEventExecutor one ? one.pendingTasks() : 0)
                .sum();
    }

    AccessControl access() {
        return context.accessControl();
    }

    /** Connects an in-process client that acts as the caller's principal in the virtual host. */
    InProcessClient connect(Caller caller, Principal actor) {
        LoopHandlers handlers =
                new LoopHandlers(
                        new ConnectionLoop(
                                caller.loop(),
                                counters,
                                (actor.isBroker() ? usage.unlimited() : usage)
                                        .withoutReservations(),
                                context.clock(),
                                traffic),
                        settings,
                        broker(),
                        hosts,
                        context.clock(),
                        context.random());
        return InProcessClient.connect(
                handlers, context.scheduler(), settings, caller.remote(), caller.name(), actor);
    }
}
