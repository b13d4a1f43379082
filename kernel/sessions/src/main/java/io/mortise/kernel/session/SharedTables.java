// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.session;

import io.mortise.spi.TenantId;

import java.util.concurrent.CompletableFuture;

/** The position tables as connected sessions use them; see {@link PositionTables}. Thread-safe. */
interface SharedTables {
    PositionTable newest(TenantId tenant);

    void outdated(TenantId tenant, PositionTable table, int stored, boolean lasting);

    CompletableFuture<PositionTable> load(TenantId tenant, long id);
}
