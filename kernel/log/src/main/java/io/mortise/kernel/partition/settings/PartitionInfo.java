// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

/** The identity of one partition and the settings that are in effect for it. Thread-safe. */
public final class PartitionInfo {
    private final Topic topic;
    private final LogId id;
    private volatile PartitionSettings settings;

    public PartitionInfo(Topic topic, LogId id, PartitionSettings settings) {
        this.topic = topic;
        this.id = id;
        this.settings = settings;
    }

    public Topic topic() {
        return topic;
    }

    public LogId logId() {
        return id;
    }

    /** Returns the settings in effect, which lag behind the topic's during an engine change. */
    public PartitionSettings settings() {
        return settings;
    }

    public void configure(PartitionSettings changed) {
        settings = changed;
    }

    /** Names the partition in messages for clients, which know their tenant. */
    public String label() {
        return "topic '" + topic.name() + "' partition " + id.partition();
    }

    public Refusal cannotWrite(String cause) {
        return new Refusal(Reason.STORAGE_UNAVAILABLE, label() + " cannot be written: " + cause);
    }

    /** Names the partition in log messages, with its tenant. */
    @Override
    public String toString() {
        return id.tenant().equals(TenantId.DEFAULT)
                ? label()
                : label() + " of tenant '" + id.tenant().name() + "'";
    }
}
