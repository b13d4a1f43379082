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
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.security.Principal;
import io.netty.util.concurrent.SingleThreadEventExecutor;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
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
        return "mortise@" + broker().self().id();
    }

    /** Returns the alarm text if a log directory is offline or nearly full, or null. */
    @Nullable String alarm(LogDirectory directory) {
        Refusal offline = directory.offline();
        long free = directory.usableBytes();
        if (offline != null) {
            return offline.message();
        }
        return free >= 0 && free < settings.diskFreeLimitBytes()
                ? free + " bytes are free in " + directory.path()
                : null;
    }

    /** Returns true if any log directory has an alarm. */
    public boolean hasAlarm() {
        return broker().logDirectories().stream().anyMatch(it -> alarm(it) != null);
    }

    /** Returns the free bytes on the fullest message disk, or 0 if unknown. */
    public long freeBytes() {
        return broker().logDirectories().stream()
                .mapToLong(LogDirectory::usableBytes)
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
                        new ActingBroker(broker(), actor),
                        hosts,
                        context.clock(),
                        context.random());
        return InProcessClient.connect(
                handlers,
                context.scheduler(),
                settings,
                caller.remote(),
                caller.name(),
                VirtualHosts.name(actor.tenant()));
    }
}
