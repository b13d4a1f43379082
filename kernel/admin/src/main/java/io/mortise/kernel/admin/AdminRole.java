// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.admin;

import io.mortise.spi.admin.Administration;
import io.mortise.spi.admin.Administration.Health;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/** The part of a node's administration that depends on its role. Thread-safe. */
public interface AdminRole {
    int nodeId();

    /** Returns {@code single}, {@code broker}, {@code journal}, or the role of a member. */
    String name();

    /** See {@link Administration#role}. */
    @Nullable String clusterRole();

    /** See {@link Administration#isInSync}. */
    boolean isInSync();

    /** See {@link Administration#awaitsFounder}. */
    boolean awaitsFounder();

    Health health();

    /** The role of a single node or of a cluster's active node, which answers every route. */
    record Active(int nodeId, boolean member, Supplier<Health> ownHealth) implements AdminRole {
        @Override
        public String name() {
            return member ? "active" : "single";
        }

        @Override
        public @Nullable String clusterRole() {
            return member ? name() : null;
        }

        @Override
        public boolean isInSync() {
            return true;
        }

        @Override
        public boolean awaitsFounder() {
            return false;
        }

        @Override
        public Health health() {
            return ownHealth.get();
        }
    }
}
