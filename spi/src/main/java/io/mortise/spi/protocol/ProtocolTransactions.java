// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.protocol;

import io.mortise.spi.TenantId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Optionally implemented by a {@link Protocol} that coordinates transactions, so that the
 * administration can show who has left one open. The caller checks the access rules.
 */
@ConsumerType
public interface ProtocolTransactions {
    /**
     * Returns the owners of a tenant's unfinished transactions, by {@linkplain
     * io.mortise.spi.broker.Partition.Producer#id producer id}. May be called from any thread, and
     * must not block. Transactions that the protocol cannot look up at the moment are omitted.
     */
    CompletionStage<Map<Long, Owner>> transactionOwners(TenantId tenant);

    /**
     * The owner of a transaction.
     *
     * @param transactionalId the name that the protocol's clients and the access rules use
     * @param clientId the id of the client that last wrote in the transaction, which may have
     *     disconnected since, or null if it is unknown
     * @param host the address of that client, or null if it is unknown
     */
    record Owner(String transactionalId, @Nullable String clientId, @Nullable String host) {}
}
