// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * {@link ConsumerGroups} that the administration may also change. The caller has asked the rules.
 * Any thread; nothing here blocks. Stages complete once the change is durable, or fail with a
 * {@link io.mortise.spi.RefusedException}: {@code IN_USE} while the group has members, {@code
 * UNKNOWN_RESOURCE} if there is none of that name.
 */
@ConsumerType
public interface ConsumerGroupChanges extends ConsumerGroups {
    /** Has a group read on from these positions; its others stay. */
    CompletionStage<Void> moveGroup(TenantId tenant, String name, List<Position> positions);

    /** Deletes a group with its positions. */
    CompletionStage<Void> deleteGroup(TenantId tenant, String name);
}
