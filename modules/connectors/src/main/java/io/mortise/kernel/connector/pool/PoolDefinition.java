// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.connector.pool;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;

import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.DefinitionKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionPut;
import io.mortise.kernel.metadata.MetadataRecord.DefinitionRemoved;

import org.jspecify.annotations.Nullable;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * The metadata's record that a cluster has nodes with the role {@code connectors}. It outlives
 * them, so that their loss does not silently return the tasks to the active node.
 *
 * @param fallBack whether the active node runs the tasks that no node of the pool can run
 */
public record PoolDefinition(boolean fallBack) {
    /** The owner is not a valid plugin id, so no plugin sees the definition. */
    private static final DefinitionKey KEY = new DefinitionKey("$connectors", "pool");

    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /** Returns the stored definition, or null if there is no pool. */
    static @Nullable PoolDefinition find(MetadataImage image) {
        String text = image.definitions().find(KEY);
        try {
            return text == null ? null : JSON.readValue(text, PoolDefinition.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the stored definition, where null stands for none. */
    static CompletionStage<?> update(
            Metadata metadata, UnaryOperator<@Nullable PoolDefinition> change) {
        return metadata.change(
                image -> {
                    PoolDefinition before = find(image);
                    PoolDefinition after = change.apply(before);
                    if (Objects.equals(before, after)) {
                        return new Change<>(List.of(), true);
                    }
                    MetadataRecord record =
                            after == null
                                    ? new DefinitionRemoved(KEY.plugin(), KEY.name())
                                    : new DefinitionPut(
                                            KEY.plugin(),
                                            KEY.name(),
                                            JSON.valueToTree(after).toString());
                    return new Change<>(List.of(record), true);
                });
    }
}
