// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.coordinator;

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.plugin.PluginConfig;

/**
 * The settings of the transaction coordinator.
 *
 * @param partitions the partition count with which {@code __transaction_state} is created
 * @param maxTimeoutMillis the maximum transaction timeout that a producer may request
 * @param idExpirationMillis how long an inactive transactional id is retained
 */
public record TransactionSettings(int partitions, long maxTimeoutMillis, long idExpirationMillis) {
    /** Reads the plugin's settings, refusing any value that is not positive. */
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
