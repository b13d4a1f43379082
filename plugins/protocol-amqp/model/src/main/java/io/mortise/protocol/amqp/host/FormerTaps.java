// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.host;

import io.mortise.protocol.amqp.routing.Binding;
import io.mortise.spi.TenantId;
import io.mortise.spi.plugin.Definitions;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;

/**
 * Records the topics that the queues of one virtual host have {@linkplain Binding#isTap tapped}
 * with bindings that no longer exist. The tapped messages and their dead letters outlast the
 * binding and even its queue, and still need the right to their source. Thread-safe.
 */
final class FormerTaps {
    /** Beyond this number of entries, every queue counts as a former tap of every topic. */
    static final int MAX_ENTRIES = 1_000;

    private static final String ALL = "*";

    private final TenantId tenant;
    private final Definitions definitions;
    private final IntSupplier featureLevel;

    /** Each is {@code TOPIC/QUEUE}, or {@link #ALL}. */
    private final Set<String> entries = ConcurrentHashMap.newKeySet();

    FormerTaps(TenantId tenant, Definitions definitions, IntSupplier featureLevel) {
        this.tenant = tenant;
        this.definitions = definitions;
        this.featureLevel = featureLevel;
    }

    /** Applies a committed change. */
    void defined(String entry, boolean present) {
        if (present) {
            entries.add(entry);
        } else {
            entries.remove(entry);
        }
    }

    /** Records a tap at once, and completes when the record is durable. */
    CompletionStage<?> add(Binding tap) {
        String own = entry(tap.destination(), TapRights.topicOf(tap));
        String entry = entries.size() < MAX_ENTRIES || entries.contains(own) ? own : ALL;
        entries.add(entry);
        return featureLevel.getAsInt() < DeadLetterRights.SERIALS_LEVEL
                ? CompletableFuture.completedFuture(null)
                : definitions.replace(StoredDefinition.nameOfFormerTap(tenant, entry), null, "");
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    boolean contains(String queue, String topic) {
        return entries.contains(entry(queue, topic)) || entries.contains(ALL);
    }

    /** Removes all entries, and blocks until that is committed. */
    void clear() {
        for (String entry : entries) {
            definitions
                    .replace(StoredDefinition.nameOfFormerTap(tenant, entry), "", null)
                    .toCompletableFuture()
                    .join();
        }
        entries.clear();
    }

    private static String entry(String queue, String topic) {
        return topic + "/" + queue;
    }
}
