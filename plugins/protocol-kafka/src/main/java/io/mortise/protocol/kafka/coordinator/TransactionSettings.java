// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.PluginConfig;

/**
 * Settings of the transaction coordinator.
 *
 * @param partitions of {@code __transaction_state} where it does not exist yet
 * @param maxTimeoutMillis longest time-out that a producer may ask for
 * @param idExpirationMillis how long a transactional id without a transaction is remembered
 */
public record TransactionSettings(int partitions, long maxTimeoutMillis, long idExpirationMillis) {
    /** Reads the plugin's settings; one that is not positive is refused. */
    public static TransactionSettings of(PluginConfig config) {
        return new TransactionSettings(
                Math.toIntExact(positive(config, "transaction.state.log.num.partitions")),
                positive(config, "transaction.max.timeout.ms"),
                positive(config, "transactional.id.expiration.ms"));
    }

    private static long positive(PluginConfig config, String key) {
        long value = config.integer(key);
        if (value <= 0) {
            throw new Refusal(Reason.INVALID_CONFIG, key + " must be at least 1, not " + value)
                    .asException();
        }
        return value;
    }
}
