// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Implemented by the {@link Protocol} whose groups continue those of a link's source. The caller
 * has already checked the access rules. Methods may be called from any thread and must not block.
 */
@ConsumerType
public interface ConsumerGroupImports {
    /**
     * Commits offsets for a group, which is created if it does not exist. The stage completes once
     * they are durable, or fails with a {@link io.mortise.spi.RefusedException}: {@code IN_USE} if
     * the group has members or an offset that must not be replaced, in which case nothing changes.
     */
    CompletionStage<Void> importOffsets(TenantId tenant, String group, List<Import> offsets);

    /**
     * Returns the groups that have committed offsets in the given topics. The stage fails instead
     * of omitting a group that is still loading.
     *
     * @param stable true to fail also while a transaction is about to change one of the offsets
     */
    CompletionStage<List<ExportedGroup>> exportOffsets(
            TenantId tenant, Set<String> topics, boolean stable);

    /** A group with its offsets in the requested topics. */
    record ExportedGroup(String name, boolean hasMembers, List<ExportedOffset> offsets) {}

    /** A committed offset, with the text that the consumer has committed with it. */
    record ExportedOffset(String topic, int partition, long offset, String metadata) {}

    /**
     * An offset to commit. It replaces only an offset from {@code lowest} to {@code highest}, both
     * inclusive, since any other has been committed by a local client.
     *
     * @param metadata the text that the consumer has committed with the offset
     */
    record Import(
            String topic, int partition, long offset, String metadata, long lowest, long highest) {}
}
