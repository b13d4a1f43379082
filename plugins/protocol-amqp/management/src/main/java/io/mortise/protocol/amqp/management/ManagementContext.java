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
 * What of the plugin and its broker the API shows and changes.
 *
 * @param loops those that have clients now
 */
public record ManagementContext(
        ProtocolContext context,
        AmqpSettings settings,
        Counters counters,
        Usage usage,
        Traffic traffic,
        VirtualHosts hosts,
        Supplier<Collection<ConnectionLoop>> loops) {
    /** Whose API it is. */
    public static final String RABBITMQ = AmqpSettings.RABBITMQ_VERSION;

    /** Mortise's own version. */
    public static String version() {
        String version = ManagementContext.class.getPackage().getImplementationVersion();
        return version == null ? "0.0.0" : version;
    }

    public Broker broker() {
        return context.broker();
    }

    /** This node, as RabbitMQ writes one. */
    public String nodeName() {
        return "mortise@" + broker().self().id();
    }

    /** Why an operator must look at a directory of logs, or null: publishers wait then, too. */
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

    /** Whether an operator must look at any directory of logs. */
    public boolean hasAlarm() {
        return broker().logDirectories().stream().anyMatch(it -> alarm(it) != null);
    }

    /** Bytes that are free on the fullest disk of messages; 0 if none says. */
    public long freeBytes() {
        return broker().logDirectories().stream()
                .mapToLong(LogDirectory::usableBytes)
                .filter(bytes -> bytes >= 0)
                .min()
                .orElse(0);
    }

    /** Tasks that the event loops have not come to yet. */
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

    /** A client that acts for the caller, as it is known in the virtual host. */
    InnerClient connect(Caller caller, Principal actor) {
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
        return InnerClient.connect(
                handlers,
                context.scheduler(),
                settings,
                caller.remote(),
                caller.name(),
                VirtualHosts.name(actor.tenant()));
    }
}
