// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.metadata.ConnectorDefinition;
import io.mortise.kernel.position.Positions;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The id that distinguishes this broker's connectors from those of other brokers in a shared
 * target. It is stored once, together with the names of the connectors that existed before it.
 * Those keep their unqualified positions and ids, even if they are deleted and created again.
 * Thread-safe.
 */
final class BrokerIdentity {
    /** The entry among the positions. The name of a connector cannot contain a slash. */
    private static final String ENTRY = "/identity";

    private static final String ID = "id";
    private static final String UNQUALIFIED = "unqualified/";

    private final Positions positions;
    private final Supplier<List<ConnectorDefinition>> defined;
    private @Nullable CompletableFuture<Map<String, String>> stored;

    BrokerIdentity(Positions positions, Supplier<List<ConnectorDefinition>> defined) {
        this.positions = positions;
        this.defined = defined;
    }

    /**
     * Returns the broker's id for a connector, or an empty text if the connector is older than the
     * id. Must complete before a connector is created or removed.
     */
    CompletionStage<String> idFor(String connector) {
        return load().thenApply(
                        texts ->
                                texts.containsKey(UNQUALIFIED + connector)
                                        ? ""
                                        : texts.getOrDefault(ID, ""));
    }

    private synchronized CompletionStage<Map<String, String>> load() {
        if (stored == null || stored.isCompletedExceptionally()) {
            stored =
                    positions
                            .begin(TenantId.DEFAULT, ENTRY)
                            .thenCompose(this::readOrCreate)
                            .toCompletableFuture();
        }
        return stored;
    }

    private CompletionStage<Map<String, String>> readOrCreate(long epoch) {
        Map<String, String> texts = new HashMap<>(positions.read(TenantId.DEFAULT, ENTRY));
        if (texts.containsKey(ID)) {
            return CompletableFuture.completedFuture(texts);
        }
        texts.put(ID, shorten(positions.id()));
        defined.get().forEach(it -> texts.put(UNQUALIFIED + it.name(), ""));
        return positions.write(TenantId.DEFAULT, ENTRY, epoch, texts).thenApply(_ -> texts);
    }

    /** Returns the last 16 hexadecimal digits of an id. */
    static String shorten(TopicId id) {
        return HexFormat.of().toHexDigits(id.uuid().getLeastSignificantBits());
    }
}
