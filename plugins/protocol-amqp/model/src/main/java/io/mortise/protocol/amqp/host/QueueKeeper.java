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
 * Sees to the queues of one virtual host whoever is connected: that each is treated as its
 * arguments and the policies say, that idle ones go, and that dead letters are delivered. Any
 * thread.
 */
final class QueueKeeper implements LanePublisher.Events {
    private static final Logger LOG = LoggerFactory.getLogger(QueueKeeper.class);
    private static final long CLOSE_SECONDS = 5;

    private final VirtualHost host;
    private final LanePublisher publisher;
    private final DeadLetters deadLetters;
    private final QueueExpiry expiry;
    private final ProtocolContext context;
    private final CountDownLatch recovered = new CountDownLatch(1);

    /** Most queues are declared like the one before: they have them in common. */
    private volatile QueueSettings last = QueueSettings.of(FieldTable.EMPTY, Map.of());

    QueueKeeper(VirtualHost host, TenantId tenant, ProtocolContext context) {
        this.host = host;
        this.context = context;
        this.publisher =
                new LanePublisher(tenant, context.broker().messages(), context.scheduler(), this);
        this.deadLetters =
                new DeadLetters(
                        host,
                        publisher,
                        context.clock(),
                        context.scheduler(),
                        context.metrics()
                                .counter(
                                        "mortise_amqp_dead_letters_total",
                                        "Messages sent to a dead letter exchange"),
                        context.metrics()
                                .counter(
                                        "mortise_amqp_dead_letters_held_total",
                                        "Dead letters that no queue took, tried again later"));
        this.expiry = new QueueExpiry(context.clock(), context.scheduler(), this::expire);
    }

    /** Begins. All policies are known. */
    void start() {
        publisher.lane().execute(publisher::open);
    }

    @Override
    public void opened() {
        host.adoptQueues(publisher.lane());
        recovered.countDown();
        host.queues().forEach(deadLetters::look);
    }

    /** Returns false if the virtual host does not know all its stored queues within the time. */
    boolean awaitRecovery(Duration timeout) throws InterruptedException {
        return recovered.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void resumed() {
        deadLetters.resume();
    }

    /** How a queue is to be treated that is declared so. */
    QueueSettings settings(String name, FieldTable arguments) {
        QueueSettings settings;
        if (StreamArguments.isStream(arguments)) {
            settings = QueueSettings.of(FieldTable.EMPTY, Map.of()); // its log is what has limits
        } else {
            Map<String, Object> policies = policies(name, arguments);
            settings = QueueSettings.of(arguments, policies);
            host.warnings().configured(name, arguments, policies, settings.options());
        }
        QueueSettings known = last;
        if (settings.equals(known)) {
            return known;
        }
        last = settings;
        return settings;
    }

    /** What policies say of a queue that is declared so. */
    Map<String, Object> policies(String name, FieldTable arguments) {
        return host.policies().ofQueue(name, DeclaredQueue.type(arguments)).definition();
    }

    /** A queue is known from now on. */
    void added(DeclaredQueue queue) {
        change(queue);
        look(queue);
    }

    void removed(DeclaredQueue queue) {
        expiry.forget(queue);
        publisher.lane().execute(() -> deadLetters.forget(queue));
    }

    /**
     * Completes when no dead letter of the queue waits any more, or has for too long: whoever
     * rejects a message and then deletes the queue finds it where it was to go.
     */
    CompletionStage<Void> drained(DeclaredQueue queue, Executor executor) {
        return departed(queue, true).thenApplyAsync(it -> it, executor);
    }

    /**
     * Completes when what has died in these queues is where it was to go, but for letters that no
     * queue takes.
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
     * Policies have changed.
     *
     * @return completes once they hold for every queue
     */
    CompletionStage<Void> apply(Collection<DeclaredQueue> queues) {
        List<CompletableFuture<?>> changes = new ArrayList<>();
        for (DeclaredQueue queue : queues) {
            if (queue.isStream()) {
                changes.add(changeLog(queue).toCompletableFuture());
                continue;
            }
            QueueSettings settings = settings(queue.name(), queue.arguments());
            if (!settings.equals(queue.settings())) {
                queue.treat(settings);
                changes.add(change(queue).toCompletableFuture());
                look(queue);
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

    /** It is gone, or the broker stops. */
    private static @Nullable Void unchanged(DeclaredQueue queue, Throwable failure) {
        LOG.debug("Queue '{}' is treated as before", queue.name(), failure);
        return null;
    }

    private void look(DeclaredQueue queue) {
        expiry.look(queue);
        publisher
                .lane()
                .execute(
                        () -> {
                            if (publisher.isOpen()) {
                                deadLetters.look(queue);
                            }
                        });
    }

    private void expire(DeclaredQueue queue) {
        host.delete(queue, true, false, publisher.lane())
                .whenComplete(
                        (_, failure) -> LOG.debug("Queue '{}' has expired", queue.name(), failure));
    }

    /**
     * A full queue has refused a message, which is a dead letter of it then.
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
     * Publishes for the administration.
     *
     * @param message its payload is taken
     * @return completes once it is durable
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

    /** Lets go of everything that the broker would call back. */
    void close() throws InterruptedException {
        expiry.close();
        CompletableFuture<Void> done = new CompletableFuture<>();
        publisher
                .lane()
                .execute(
                        () -> {
                            deadLetters.close();
                            publisher.close();
                            done.complete(null);
                        });
        try {
            done.get(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Dead letters of vhost '{}' do not end", host.name(), e);
        }
    }
}
