// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.transaction;

import static io.mortise.kernel.delivery.publish.DelayedPublishes.TRANSACTION_OWNER;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.delivery.DeliveryServices;
import io.mortise.kernel.delivery.message.PartitionKey;
import io.mortise.kernel.delivery.publish.DelayedPublishes;
import io.mortise.kernel.delivery.publish.RoutedRecord;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.broker.HeldMessages;
import io.mortise.spi.broker.Topic;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/**
 * The delayed records of one transaction. Thread-safe.
 *
 * <p>They are held undecided before the commit record, which lists their ids, and are released
 * after it. The list is deleted only when that is durable. After a crash, an undecided record has
 * therefore been committed if and only if a commit record lists it.
 */
final class DelayedRecords {
    private final DeliveryServices services;

    /** The due time of each held record by its id; 0 if it must be read from the record. */
    private final SortedMap<Long, Long> dueMillis = new ConcurrentSkipListMap<>();

    /** Creates the set from the ids in a commit record, which are none for a new transaction. */
    DelayedRecords(DeliveryServices services, Collection<Long> ids) {
        this.services = services;
        ids.forEach(id -> dueMillis.put(id, 0L));
    }

    /** Returns the ids in ascending order. */
    Collection<Long> ids() {
        return dueMillis.keySet();
    }

    private HeldMessages held() {
        return requireNonNull(services.held());
    }

    /** Holds records undecided. The stage completes when every partition has its outcome. */
    CompletionStage<Void> hold(Map<PartitionKey, List<RoutedRecord>> records) {
        return all(records.entrySet(), it -> hold(it.getKey(), it.getValue()));
    }

    private CompletionStage<Void> hold(PartitionKey to, List<RoutedRecord> records) {
        Topic topic = services.topics().find(to.topic());
        if (topic == null) {
            return CompletableFuture.failedFuture(
                    new RefusedException(
                            Reason.UNKNOWN_TOPIC, "a topic of the transaction was deleted"));
        }
        var messages = records.stream().map(RoutedRecord::toUndecided).toList();
        return held().hold(TRANSACTION_OWNER, topic, to.index(), messages, null)
                .thenAccept(
                        first -> {
                            for (int i = 0; i < records.size(); i++) {
                                dueMillis.put(first + i, records.get(i).dueMillis());
                            }
                        });
    }

    /** Releases the records of a committed transaction. May be repeated. */
    CompletionStage<Void> release() {
        return all(
                dueMillis.entrySet(),
                it ->
                        it.getValue() == 0
                                ? DelayedPublishes.releaseAtDueTime(
                                        held(), TRANSACTION_OWNER, it.getKey())
                                : held().release(TRANSACTION_OWNER, it.getKey(), it.getValue()));
    }

    /** Drops the records of a transaction that has not committed. May be repeated. */
    CompletionStage<Void> cancel() {
        return all(ids(), id -> held().cancel(TRANSACTION_OWNER, id));
    }

    private static <T> CompletionStage<Void> all(
            Collection<T> items, Function<T, CompletionStage<?>> action) {
        return CompletableFuture.allOf(
                items.stream()
                        .map(action)
                        .map(CompletionStage::toCompletableFuture)
                        .toArray(CompletableFuture<?>[]::new));
    }
}
