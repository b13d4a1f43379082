// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.Registration;
import io.mortise.spi.TenantId;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.concurrent.CompletionStage;

/**
 * Lets the administration check the positions of a group and change them in one step. Methods may
 * be called from any thread and must not block.
 */
@ConsumerType
public interface ConsumerGroupHolds extends ConsumerGroupChanges {
    /**
     * Delays the commits of a group's clients until the result is closed. The stage completes when
     * {@link #group} shows all earlier commits. The methods of {@link ConsumerGroupChanges} are not
     * delayed. The group need not exist, and the caller has at most one hold on it.
     */
    CompletionStage<Registration> holdCommits(TenantId tenant, String name);
}
