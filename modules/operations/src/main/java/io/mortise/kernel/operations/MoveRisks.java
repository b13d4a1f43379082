// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.operations;

import io.mortise.kernel.admin.AdministeredQueue;
import io.mortise.kernel.queue.NamedQueue;
import io.mortise.kernel.queue.QueueRegistry;
import io.mortise.spi.broker.StoredMessage;
import io.mortise.spi.broker.Topic;
import io.mortise.spi.protocol.ProtocolQueues;
import io.mortise.spi.protocol.ProtocolQueues.Description;
import io.mortise.spi.queue.QueueFilter;
import io.mortise.spi.queue.QueueOptions;
import io.mortise.spi.queue.QueueSpec;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Finds the reasons why a move could lose or miss messages, which only force accepts.
 *
 * @param log the target's topic if it is a stream, or else null
 */
record MoveRisks(
        ProtocolQueues protocol,
        QueueRegistry queues,
        AdministeredQueue source,
        AdministeredQueue target,
        @Nullable Topic log) {
    private static final long FOREVER = Long.MAX_VALUE;

    /** Returns a risk for all messages, or null. Blocks. */
    @Nullable String ofQueues() {
        String name = target.description().name();
        QueueSpec from = source.queue().spec();
        QueueSpec to = target.queue().spec();
        if (isLasting(from) && !isLasting(to)) {
            return "queue '" + name + "' is transient, exclusive or auto-delete";
        } else if (idleExpiryMillis(to) < idleExpiryMillis(from)) {
            return "queue '" + name + "' is deleted with its messages when it is not used";
        } else if (hasSelector(target.queue())) {
            return "queue '" + name + "' drops the messages that its selector does not match";
        } else if (!to.options().keepsDead()
                && lifetimeMillis(to.options(), FOREVER) < lifetimeInSourceMillis(FOREVER)) {
            return "messages expire in queue '" + name + "', which has no dead letter exchange";
        } else if (log != null && keepsLess(log)) {
            return "stream '"
                    + name
                    + "' deletes messages by its retention, even if they are unread";
        } else if (TargetRoom.counts(source.queue()).consumers() > 0) {
            return "the consumers of queue '%s' can take messages before they are moved"
                    .formatted(source.description().name());
        }
        return null;
    }

    /** A stream drops its oldest messages at any limit, and has no dead letters. */
    private boolean keepsLess(Topic stream) {
        long maxAgeMillis = Long.parseLong(stream.config("retention.ms"));
        return (maxAgeMillis >= 0 && maxAgeMillis < lifetimeInSourceMillis(FOREVER))
                || Long.parseLong(stream.config("retention.bytes")) >= 0
                || Long.parseLong(stream.config("retention.records")) >= 0;
    }

    /** Returns a risk for one borrowed message, or null. */
    @Nullable String of(StoredMessage message) {
        long seconds = message.remainingExpirySeconds();
        long ownMillis = seconds < 0 ? FOREVER : TimeUnit.SECONDS.toMillis(seconds);
        QueueSpec to = target.queue().spec();
        if (lifetimeMillis(to.options(), ownMillis) >= lifetimeInSourceMillis(ownMillis)) {
            return null;
        }
        for (String name : protocol.queuesAfterExpiry(to.tenant(), to.name(), message)) {
            NamedQueue next = queues.find(to.tenant(), name);
            if (next != null && keepsEverything(next)) {
                return null;
            }
        }
        return "messages expire in queue '%s', and would reach no durable queue without limits as dead letters"
                .formatted(target.description().name());
    }

    private long lifetimeInSourceMillis(long ownMillis) {
        QueueOptions options = source.queue().spec().options();
        return options.keepsDead() ? FOREVER : lifetimeMillis(options, ownMillis);
    }

    private static long lifetimeMillis(QueueOptions options, long ownMillis) {
        return options.messageTtlMillis() < 0
                ? ownMillis
                : Math.min(options.messageTtlMillis(), ownMillis);
    }

    private boolean keepsEverything(NamedQueue queue) {
        QueueSpec spec = queue.spec();
        QueueOptions options = spec.options();
        return isLasting(spec)
                && idleExpiryMillis(spec) == FOREVER
                && !hasSelector(queue)
                && options.messageTtlMillis() < 0
                && options.maxMessages() < 0
                && options.maxBytes() < 0;
    }

    private boolean isLasting(QueueSpec queue) {
        Description description = protocol.describeQueue(queue.tenant(), queue.name());
        return queue.durable()
                && description != null
                && !"yes".equals(description.details().get("exclusive"))
                && !"yes".equals(description.details().get("auto-delete"));
    }

    private long idleExpiryMillis(QueueSpec queue) {
        long millis = protocol.idleExpiryMillis(queue.tenant(), queue.name());
        return millis < 0 ? FOREVER : millis;
    }

    /** Returns true if the filter for the queue's own address has a selector, as all others do. */
    private static boolean hasSelector(NamedQueue queue) {
        List<QueueFilter> filters = queue.filters();
        return !filters.isEmpty() && filters.stream().allMatch(it -> it.selector() != null);
    }
}
