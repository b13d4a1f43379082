// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.broker;

import io.mortise.spi.Refusal;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/** A callback for the result of a publish. */
@ConsumerType
@FunctionalInterface
public interface PublishCallback {
    /**
     * Called once, when the publish has succeeded or was refused.
     *
     * @param refusal the reason for the failure, or null on success
     */
    void completed(@Nullable Refusal refusal);
}
