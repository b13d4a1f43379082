// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.mapping.Addresses;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * Records which topics of exchanges and streams may have received a copy: a dead letter that came
 * from a topic of {@code amq.topic}, or in a stream also what a binding or an operator has put
 * there. The kernel lets a user who is denied some topic read those that have not. Thread-safe.
 *
 * <p>A topic gets the mark {@code none} when this plugin has created it, unless it has a mark
 * already. The mark {@code some} is committed before the first copy is appended. Both are
 * compare-and-set operations, so a topic with a copy never has {@code none}.
 */
final class CopyMarks {
    private static final String NONE = "none";
    private static final String SOME = "some";

    /** Identifies a topic, which need not exist. */
    record Key(TenantId tenant, String topic) {}

    private final Definitions definitions;
    private final IntSupplier featureLevel;
    private final Map<Key, String> marks = new HashMap<>();

    /**
     * The topics that the last sweep found deleted, and that no copy has been admitted to since.
     */
    private final Set<Key> deleted = new HashSet<>();

    /** The topics whose mark is being removed. */
    private final Set<Key> removing = new HashSet<>();

    CopyMarks(Definitions definitions, IntSupplier featureLevel) {
        this.definitions = definitions;
        this.featureLevel = featureLevel;
    }

    /** Applies a committed change. A null mark is a removal. */
    synchronized void defined(Key key, @Nullable String mark) {
        if (mark == null) {
            marks.remove(key);
            deleted.remove(key);
        } else {
            marks.put(key, mark);
        }
    }

    /** Marks a topic that this plugin has just created. If that fails, the topic stays closed. */
    CompletionStage<Void> created(Key key) {
        return isMarkable(key)
                ? replace(key, null, NONE).handle((_, _) -> null)
                : CompletableFuture.completedFuture(null);
    }

    /**
     * Called before a copy is appended to a topic.
     *
     * @return false if {@link #markCopied} must complete first
     */
    synchronized boolean admit(Key key) {
        if (!isMarkable(key)) {
            return true;
        }
        deleted.remove(key);
        return SOME.equals(marks.get(key)) && !removing.contains(key);
    }

    /**
     * Tries to mark a topic as one with copies. Afterwards, {@link #admit} must be called again.
     */
    CompletionStage<?> markCopied(Key key) {
        return replace(key, NONE.equals(find(key)) ? NONE : null, SOME);
    }

    /** Completes when copies may be appended to a topic. */
    CompletionStage<Void> admitted(Key key) {
        return admit(key)
                ? CompletableFuture.completedFuture(null)
                : markCopied(key).thenCompose(_ -> admitted(key));
    }

    /** Removes the marks of topics that two successive sweeps find deleted. */
    void sweep(Predicate<Key> isDeleted) {
        snapshot()
                .forEach(
                        (key, mark) -> {
                            if (beginRemoval(key, isDeleted.test(key))) {
                                var _ =
                                        replace(key, mark, null)
                                                .whenComplete((_, _) -> endRemoval(key));
                            }
                        });
    }

    private synchronized boolean beginRemoval(Key key, boolean unused) {
        if (!unused) {
            deleted.remove(key);
        }
        return unused && !deleted.add(key) && removing.add(key);
    }

    private synchronized void endRemoval(Key key) {
        removing.remove(key);
    }

    /** Removes the marks of deleted topics at once, and blocks until that is committed. */
    void remove(Predicate<Key> isDeleted) {
        snapshot()
                .forEach(
                        (key, mark) -> {
                            if (isDeleted.test(key)) {
                                replace(key, mark, null).toCompletableFuture().join();
                            }
                        });
    }

    private synchronized Map<Key, String> snapshot() {
        return new HashMap<>(marks);
    }

    private synchronized @Nullable String find(Key key) {
        return marks.get(key);
    }

    /** The topic that all other queues share is never marked. */
    private boolean isMarkable(Key key) {
        return Addresses.isTopicOfStream(key.topic())
                ? featureLevel.getAsInt() >= DeadLetterRights.SERIALS_LEVEL
                : Addresses.isTopicOfExchanges(key.topic());
    }

    private CompletionStage<Boolean> replace(
            Key key, @Nullable String expected, @Nullable String mark) {
        return definitions.replace(
                StoredDefinition.nameOfCopyMark(key.tenant(), key.topic()), expected, mark);
    }
}
