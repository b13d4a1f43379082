// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Extends {@link ConsumerGroups} so that the administration can also modify groups.
 *
 * <p>The caller has already checked the access rules. Methods may be called from any thread and
 * must not block. Stages complete once the change is durable, or fail with a {@link
 * io.mortise.spi.RefusedException}: {@code IN_USE} while the group has members, and {@code
 * UNKNOWN_RESOURCE} if the group does not exist.
 */
@ConsumerType
public interface ConsumerGroupChanges extends ConsumerGroups {
    /** Sets the positions of a group in the given partitions. Its other positions are unchanged. */
    CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions);

    /** Deletes a group and its positions. */
    CompletionStage<Void> deleteGroup(TenantId tenant, String name);

    /**
     * Creates a group with positions. The caller checks that it does not exist; if {@link #group}
     * can miss a group, the stage must fail with {@code RESOURCE_EXISTS}. By default, the stage
     * fails with {@code UNSUPPORTED}.
     */
    default CompletionStage<Void> createGroup(
            TenantId tenant, String name, List<Position> positions) {
        return unsupported("create groups");
    }

    /**
     * Deletes the positions of a group in one topic. A protocol may allow that while the group has
     * members that do not read the topic. By default, the stage fails with {@code UNSUPPORTED}.
     */
    default CompletionStage<Void> deletePositions(TenantId tenant, String name, String topic) {
        return unsupported("delete the positions of one topic");
    }

    private static CompletionStage<Void> unsupported(String action) {
        return CompletableFuture.failedFuture(
                new RefusedException(
                        Reason.UNSUPPORTED,
                        "the group's plugin cannot " + action + ": upgrade the plugin"));
    }
}
