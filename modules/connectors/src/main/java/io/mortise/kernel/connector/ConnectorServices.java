// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector;

import io.mortise.kernel.connector.convert.Formats;
import io.mortise.kernel.delivery.append.AppendOrder;
import io.mortise.kernel.metrics.BrokerMetrics;
import io.mortise.kernel.position.Positions;
import io.mortise.kernel.position.Transactions;
import io.mortise.kernel.topic.BrokerTopics;
import io.mortise.spi.TenantId;
import io.mortise.spi.TopicId;
import io.mortise.spi.runtime.Scheduler;

import java.util.function.BiPredicate;

/**
 * The broker services that connectors use.
 *
 * @param scheduler the broker's scheduler, which outlives those of the plugins
 * @param restoredEpoch the highest leader epoch of the backup from which the data directory was
 *     restored, or -1
 * @param isCopyFree tests whether the topic of an exchange has never received a copy
 */
public record ConnectorServices(
        BrokerTopics topics,
        AppendOrder order,
        Scheduler scheduler,
        Positions positions,
        Transactions transactions,
        BrokerMetrics metrics,
        int restoredEpoch,
        ProcessorMemory memory,
        Formats formats,
        RetainedRecords retained,
        WriteCounter writes,
        BiPredicate<TenantId, String> isCopyFree) {
    /** Counts the records that sources and processors append. Thread-safe. */
    @FunctionalInterface
    public interface WriteCounter {
        void add(String connector, TopicId topic, long records);
    }

    /** Creates the services with only the built-in formats. Plugins add theirs later. */
    public ConnectorServices(
            BrokerTopics topics,
            AppendOrder order,
            Scheduler scheduler,
            Positions positions,
            Transactions transactions,
            BrokerMetrics metrics,
            int restoredEpoch,
            ProcessorMemory memory,
            RetainedRecords retained,
            WriteCounter writes,
            BiPredicate<TenantId, String> isCopyFree) {
        this(
                topics,
                order,
                scheduler,
                positions,
                transactions,
                metrics,
                restoredEpoch,
                memory,
                new Formats(),
                retained,
                writes,
                isCopyFree);
    }

    /**
     * Returns the leader epoch up to which a sink without a stored one may have exported a log. A
     * restore also removes the notes of sinks, so only the records of the backup can be assumed.
     */
    int assumedExportEpoch(int currentEpoch) {
        return restoredEpoch < 0 ? currentEpoch : Math.min(restoredEpoch, currentEpoch);
    }
}
