// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.codec.BasicProperties;
import io.mortise.protocol.amqp.codec.FieldTable;
import io.mortise.protocol.amqp.host.QueueSettings.DeadLetterTarget;
import io.mortise.protocol.amqp.mapping.DeadLetter;
import io.mortise.protocol.amqp.mapping.RoutingKeys;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Message;
import io.mortise.spi.broker.PublishCallback;
import io.mortise.spi.protocol.ProtocolContext;
import io.mortise.spi.queue.DeathReason;
import io.mortise.spi.queue.QueueOptions;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Maintains the queues of one virtual host independently of client connections: applies arguments
 * and policies, deletes expired queues, forwards dead letters and runs the {@link RelayQueue}.
 * Thread-safe.
 */
final class QueueMaintenance implements InternalPublisher.Events {
    private static final Logger LOG = LoggerFactory.getLogger(QueueMaintenance.class);
    private static final long CLOSE_SECONDS = 5;

    private final VirtualHost host;
    private final InternalPublisher publisher;
    private final DeadLetters deadLetters;
    private final RelayQueue relay;
    private final QueueExpiry expiry;
    private final ProtocolContext context;
    private final CountDownLatch recovered = new CountDownLatch(1);

    /** The most recent settings, shared to save memory, because most queues have equal settings. */
    private volatile QueueSettings last = QueueSettings.of(FieldTable.EMPTY, Map.of());

    QueueMaintenance(
            VirtualHost host, TenantId tenant, ProtocolContext context, RelayMetrics relayMetrics) {
        this.host = host;
        this.context = context;
        this.publisher =
                new InternalPublisher(
                        tenant, context.broker().messages(), context.scheduler(), this);
        this.deadLetters =
                new DeadLetters(
                        host,
                        publisher,
                        new RouteCheck(context, host),
                        context.clock(),
                        context.scheduler(),
                        context.metrics()
                                .counter(
                                        "mortise_amqp_dead_letters_total",
                                        "Messages sent to a dead letter exchange"),
                        context.metrics()
                                .counter(
                                        "mortise_amqp_dead_letters_held_total",
                                        "Dead letters that no queue accepted and that are retried"
                                                + " later"));
        this.relay = new RelayQueue(host, publisher, context, relayMetrics);
        this.expiry = new QueueExpiry(context.clock(), context.scheduler(), this::expire);
    }

    /** Starts the background work. All policies must be loaded. */
    void start() {
        publisher.lane().execute(publisher::open);
    }

    @Override
    public void opened() {
        host.adoptQueues(publisher.lane());
        relay.adopt();
        recovered.countDown();
        host.queues().forEach(deadLetters::refresh);
    }

    /** Repeats the adoption of the queues, unless the first one is still to come. */
    void readopt() {
        publisher
                .lane()
                .execute(
                        () -> {
                            if (recovered.getCount() == 0) {
                                host.adoptQueues(publisher.lane());
                                relay.adopt();
                            }
                        });
    }

    /** Returns false if the virtual host does not know all its stored queues within the time. */
    boolean awaitRecovery(Duration timeout) throws InterruptedException {
        return recovered.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void resumed() {
        deadLetters.resume();
        relay.resume();
    }

    RelayQueue relay() {
        return relay;
    }

    /** Returns the effective settings for a queue with this name and these arguments. */
    QueueSettings settings(String name, FieldTable arguments, boolean artemis) {
        QueueSettings settings;
        if (StreamArguments.isStream(arguments)) {
            settings =
                    QueueSettings.of(
                            FieldTable.EMPTY, Map.of()); // a stream's limits apply to its log
        } else {
            Policies.Effective effective = host.policies().effectiveFor(name, arguments, artemis);
            Map<String, Object> policies = effective.definition();
            settings =
                    QueueSettings.of(
                            arguments, policies, effective.policy(), artemis ? name : null);
            if (!artemis) {
                host.warnings().configured(name, arguments, policies);
            }
        }
        QueueSettings known = last;
        if (settings.equals(known)) {
            return known;
        }
        last = settings;
        return settings;
    }

    /** Returns the merged policy definition for a queue with this name and these arguments. */
    Map<String, Object> policies(String name, FieldTable arguments) {
        return host.policies().effectiveFor(name, arguments, false).definition();
    }

    /** Starts maintaining a queue. */
    void added(DeclaredQueue queue) {
        change(queue);
        refresh(queue);
    }

    void removed(DeclaredQueue queue) {
        expiry.forget(queue);
        publisher.lane().execute(() -> deadLetters.forget(queue));
    }

    /**
     * Completes when the queue has no pending dead letters, or after a timeout. This ensures that a
     * message is dead-lettered if a client rejects it and then deletes the queue.
     */
    CompletionStage<Void> drained(DeclaredQueue queue, Executor executor) {
        return departed(queue, true).thenApplyAsync(it -> it, executor);
    }

    /**
     * Completes when the dead letters of these queues are forwarded, except those that no queue
     * accepts.
     */
    CompletionStage<Void> departed(Collection<DeclaredQueue> queues, Executor executor) {
        return CompletableFuture.allOf(
                        queues.stream()
                                .map(queue -> departed(queue, false))
                                .toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(it -> it, executor);
    }

    private CompletableFuture<Void> departed(DeclaredQueue queue, boolean forHeld) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        if (queue.settings().deadLetters() == null) {
            told.complete(null);
        } else {
            publisher.lane().execute(() -> deadLetters.await(queue, forHeld, told));
        }
        return told;
    }

    /**
     * Applies changed policies to the queues.
     *
     * @return a stage that completes when every queue is updated
     */
    CompletionStage<Void> apply(Collection<DeclaredQueue> queues) {
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (DeclaredQueue queue : queues) {
            if (queue.isStream()) {
                changes.add(changeLog(queue).toCompletableFuture());
                continue;
            }
            QueueSettings settings = settings(queue.name(), queue.arguments(), queue.isArtemis());
            if (!settings.equals(queue.settings())) {
                queue.updateSettings(settings);
                changes.add(change(queue).toCompletableFuture());
                refresh(queue);
            }
        }
        return CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new));
    }

    private CompletionStage<Void> change(DeclaredQueue queue) {
        QueueOptions options = queue.settings().options();
        if (options.equals(queue.queue().spec().options())) {
            return CompletableFuture.completedFuture(null);
        }
        return queue.queue()
                .change(options, publisher.lane())
                .exceptionally(failure -> unchanged(queue, failure));
    }

    private CompletionStage<Void> changeLog(DeclaredQueue queue) {
        return host.streams()
                .configure(queue, policies(queue.name(), queue.arguments()))
                .exceptionally(failure -> unchanged(queue, failure));
    }

    /** Logs a failed update, which happens if the queue was deleted or the broker is stopping. */
    private static @Nullable Void unchanged(DeclaredQueue queue, Throwable failure) {
        LOG.debug(
                "Cannot apply the new settings of queue '{}'; it keeps its previous settings",
                queue.name(),
                failure);
        return null;
    }

    private void refresh(DeclaredQueue queue) {
        expiry.restartTimer(queue);
        publisher
                .lane()
                .execute(
                        () -> {
                            if (publisher.isOpen()) {
                                deadLetters.refresh(queue);
                            }
                        });
    }

    private void expire(DeclaredQueue queue) {
        host.delete(queue, true, false, publisher.lane())
                .whenComplete(
                        (_, failure) -> {
                            if (failure == null) {
                                LOG.debug("Deleted the expired queue '{}'", queue.name());
                            } else {
                                LOG.debug(
                                        "Cannot delete the expired queue '{}'",
                                        queue.name(),
                                        failure);
                            }
                        });
    }

    /**
     * Dead-letters a message that a full queue refused.
     *
     * @param payload taken
     */
    void refused(
            DeclaredQueue queue,
            String exchange,
            RoutingKeys keys,
            BasicProperties properties,
            ByteBuf payload) {
        DeadLetterTarget target = queue.settings().deadLetters();
        if (target == null) {
            payload.release();
            return;
        }
        DeadLetter letter =
                DeadLetter.of(
                        properties,
                        exchange,
                        keys,
                        queue.name(),
                        DeathReason.OVERFLOW,
                        target.routingKey(),
                        context.clock().wallMillis());
        publisher.lane().execute(() -> publish(queue, letter, target, payload));
    }

    private void publish(
            DeclaredQueue queue, DeadLetter letter, DeadLetterTarget target, ByteBuf payload) {
        try {
            if (publisher.isOpen()) {
                deadLetters.publishRefused(queue, letter, target, payload);
            }
        } finally {
            payload.release();
        }
    }

    /**
     * Publishes a message for the administration API.
     *
     * @param message its payload is taken
     * @return a stage that completes when the message is durable
     */
    CompletionStage<Void> publish(Message message) {
        var done = new CompletableFuture<Void>();
        PublishCallback told =
                refusal -> {
                    if (refusal == null) {
                        done.complete(null);
                    } else {
                        done.completeExceptionally(new RefusedException(refusal));
                    }
                };
        publisher
                .lane()
                .execute(
                        () -> {
                            if (publisher.isOpen()) {
                                publisher.publisher().publishAuthorized(message, told);
                            } else {
                                message.payload().release();
                                told.completed(
                                        new Refusal(
                                                Reason.NOT_READY,
                                                "vhost '" + host.name() + "' is not open"));
                            }
                        });
        return done;
    }

    /** Closes all timers and consumers, so that the broker invokes no further callbacks. */
    void close() throws InterruptedException {
        expiry.close();
        CompletableFuture<Void> done = new CompletableFuture<>();
        publisher
                .lane()
                .execute(
                        () -> {
                            deadLetters.close();
                            relay.close().thenRun(() -> done.complete(null));
                            publisher.close();
                        });
        try {
            done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "Message forwarding of vhost '{}' did not stop in time; closing without"
                            + " waiting for it",
                    host.name(),
                    e);
        }
    }
}
