// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.handler;

import io.mortise.protocol.amqp.codec.method.BasicGet;
import io.mortise.protocol.amqp.codec.method.ExchangeDeclare;
import io.mortise.protocol.amqp.codec.method.Method;
import io.mortise.protocol.amqp.codec.method.QueueDeclare;
import io.mortise.protocol.amqp.host.AutoDeletions;
import io.mortise.protocol.amqp.host.VirtualHosts;
import io.mortise.protocol.amqp.session.ClientConnection;
import io.mortise.protocol.amqp.session.PendingWork;

import org.jspecify.annotations.Nullable;

import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Delays a client's methods until its earlier work is visible in the queues, as in RabbitMQ. A get
 * after a publish finds the message, a get after a reject finds the dead letter, and a message
 * published before an unbind is not lost.
 */
final class EarlierWork {
    private final VirtualHosts hosts;

    EarlierWork(VirtualHosts hosts) {
        this.hosts = hosts;
    }

    /**
     * Returns true if a method must wait, because its result depends on unfinished earlier work.
     */
    boolean isSeenBy(Method method, ClientConnection connection) {
        if (!connection.underWay().any()) {
            return deletion(method, connection) != null;
        }
        int type = method.code() >>> 16;
        return method instanceof BasicGet
                || type == QueueDeclare.CODE >>> 16
                || type == ExchangeDeclare.CODE >>> 16;
    }

    /** Completes on the connection's event loop when the earlier work is visible. */
    CompletionStage<Void> done(Method method, ClientConnection connection) {
        PendingWork underWay = connection.underWay();
        CompletionStage<Void> own =
                underWay.none().thenCompose(_ -> deadLetters(connection, underWay.takeSources()));
        CompletionStage<?> deletion = deletion(method, connection);
        return deletion == null
                ? own
                : own.runAfterBothAsync(deletion, () -> {}, connection.loop().executor());
    }

    /** Returns an automatic deletion that may remove what a method declares, or null. */
    private @Nullable CompletionStage<?> deletion(Method method, ClientConnection connection) {
        if (method instanceof QueueDeclare declare) {
            return autoDeletions(connection).ofQueue(declare.queue());
        }
        return method instanceof ExchangeDeclare ? autoDeletions(connection).ofExchanges() : null;
    }

    private AutoDeletions autoDeletions(ClientConnection connection) {
        return hosts.of(connection.principal().tenant()).autoDeletions();
    }

    private CompletionStage<Void> deadLetters(ClientConnection connection, Set<String> sources) {
        Executor loop = connection.loop().executor();
        return hosts.of(connection.principal().tenant()).deadLettersDelivered(sources, loop);
    }
}
