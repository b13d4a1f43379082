// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.operations;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.queue.QueueCounts;
import io.mortise.spi.queue.QueueOptions;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * Copies messages to a queue until it reaches its length limit, beyond which it could drop its
 * oldest messages. Used by one thread.
 */
final class QueueMove implements QueueDrain.Disposal {
    private final ProtocolQueues protocol;
    private final AdministeredQueue target;
    private final Predicate<StoredMessage> readable;
    private final boolean preview;
    private long freeMessages;
    private long freeBytes;
    private boolean full;

    /** Blocks. */
    QueueMove(
            ProtocolQueues protocol,
            AdministeredQueue target,
            Predicate<StoredMessage> readable,
            boolean preview) {
        this.protocol = protocol;
        this.target = target;
        this.readable = readable;
        this.preview = preview;
        QueueOptions options = target.queue().spec().options();
        QueueCounts counts = counts(target);
        this.freeMessages = free(options.maxMessages(), counts.ready());
        this.freeBytes = free(options.maxBytes(), counts.readyBytes());
    }

    private static long free(long limit, long used) {
        return limit < 0 ? Long.MAX_VALUE : limit - used;
    }

    private static QueueCounts counts(AdministeredQueue queue) {
        return queue.queue().counts(Runnable::run).toCompletableFuture().join();
    }

    /** Returns why a move could lose or repeat messages, or null. Blocks. */
    static @Nullable String risk(AdministeredQueue source, AdministeredQueue target) {
        String name = target.description().name();
        if (isLasting(source) && !isLasting(target)) {
            return "queue '" + name + "' is transient, exclusive or auto-delete";
        } else if (lifetimeMillis(target) < lifetimeMillis(source)) {
            return "messages expire in queue '" + name + "', which has no dead letter exchange";
        } else if (counts(source).consumers() > 0) {
            return "the consumers of queue '%s' can receive messages that are also moved"
                    .formatted(source.description().name());
        }
        return null;
    }

    private static boolean isLasting(AdministeredQueue queue) {
        Map<String, String> details = queue.description().details();
        return queue.queue().spec().durable()
                && !"yes".equals(details.get("exclusive"))
                && !"yes".equals(details.get("auto-delete"));
    }

    private static long lifetimeMillis(AdministeredQueue queue) {
        QueueOptions options = queue.queue().spec().options();
        return options.messageTtlMillis() < 0 || options.keepsDead()
                ? Long.MAX_VALUE
                : options.messageTtlMillis();
    }

    @Override
    public CompletionStage<Void> dispose(StoredMessage message) {
        if (!readable.test(message)) {
            return QueueDrain.skipped("the caller may not read it");
        }
        String name = target.description().name();
        freeBytes -= message.payload().readableBytes();
        // Once full, the target stays so for this move, or later messages would overtake.
        full |= --freeMessages < 0 || freeBytes < 0 || !target.queue().accepts();
        if (full) {
            return QueueDrain.skipped("queue '" + name + "' is full; all later messages stay too");
        }
        return preview
                ? completedFuture(null)
                : protocol.copy(target.queue().spec().tenant(), message, name);
    }

    @Override
    public boolean hasEnded() {
        return full;
    }
}
