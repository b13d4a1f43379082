// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TenantId;
import io.mortise.spi.runtime.Scheduler;

import java.util.function.BiPredicate;
import java.util.function.IntSupplier;

/**
 * The services that connectors use on any node.
 *
 * @param scheduler the broker's scheduler, which outlives those of the plugins
 * @param restoreMark returns the highest leader epoch of the backup from which the data directory
 *     was restored, or -1
 * @param isCopyFree tests whether the topic of an exchange has never received a copy
 */
public record ConnectorServices(
        BrokerTopics topics,
        AppendOrder order,
        Scheduler scheduler,
        BrokerMetrics metrics,
        IntSupplier restoreMark,
        ProcessorMemory memory,
        Formats formats,
        BiPredicate<TenantId, String> isCopyFree) {
    /**
     * Returns the leader epoch up to which a sink without a stored one may have exported a log. A
     * restore also removes the notes of sinks, so only the records of the backup can be assumed.
     */
    int assumedExportEpoch(int currentEpoch) {
        return restoredEpoch() < 0 ? currentEpoch : Math.min(restoredEpoch(), currentEpoch);
    }

    int restoredEpoch() {
        return restoreMark.getAsInt();
    }
}
