// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.settings;

import io.mortise.kernel.tier.RemoteRoot;
import io.mortise.spi.LogId;
import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.broker.Topic;

import java.util.function.Consumer;

/** The identity of one partition and the settings that are in effect for it. Thread-safe. */
public final class PartitionInfo {
    private final Topic topic;
    private final LogId id;

    /** Called with the engine of all settings that take effect. */
    private final Consumer<String> onEngine;

    private volatile PartitionSettings settings;

    /**
     * The engine's start offset when a tiered log was opened. It exceeds the root's after a loss.
     */
    private volatile long openedLocalStart;

    private volatile boolean inMemory;
    private volatile long stubEnd;

    public PartitionInfo(
            Topic topic, LogId id, PartitionSettings settings, Consumer<String> onEngine) {
        this.topic = topic;
        this.id = id;
        this.onEngine = onEngine;
        this.settings = settings;
        onEngine.accept(settings.engine());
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
        onEngine.accept(changed.engine());
        settings = changed;
    }

    /** Notes whether the engine that receives the appends keeps them only in memory. */
    public void setInMemory(boolean onlyInMemory) {
        inMemory = onlyInMemory;
    }

    /**
     * Returns the topic's settings. A log in memory ignores them, because they are only defaults.
     */
    public TierSettings tierSettings() {
        TierSettings ofTopic =
                !inMemory && topic instanceof GenerationalTopic it
                        ? it.tierSettings()
                        : TierSettings.OFF;
        return !ofTopic.uploads() && needsPacks() ? TierSettings.REMAINING_STUBS : ofTopic;
    }

    /**
     * Returns the offset after the last stub, committed or not. It is set before a reader can see
     * that stub.
     */
    public long stubEnd() {
        return stubEnd;
    }

    public void setStubEnd(long offset) {
        stubEnd = offset;
    }

    /** Returns true if the log has a stub at or above its root's local start. */
    public boolean needsPacks() {
        return stubEnd > 0 && stubEnd > remoteRoot().localStart();
    }

    public RemoteRoot remoteRoot() {
        return topic instanceof GenerationalTopic it
                ? it.remoteRoot(id.partition())
                : RemoteRoot.NONE;
    }

    /** Returns true if records of the partition are in the object store, or are going to be. */
    public boolean isTiered() {
        return tierSettings().uploads() || remoteRoot().hasRecords();
    }

    /** Returns the offset below which reads must not go to the engine. */
    public long coldEnd() {
        return Math.max(openedLocalStart, remoteRoot().localStart());
    }

    /** Notes the start offset of an engine's log that has just been opened. */
    public void opened(long engineStart) {
        openedLocalStart = remoteRoot().hasRecords() ? engineStart : 0;
    }

    /** Returns the first offset that either the object store or the engine has. */
    public long firstStoredOffset(long engineStart) {
        RemoteRoot root = remoteRoot();
        return root.hasRecords() ? Math.min(root.start(), engineStart) : engineStart;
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
