// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import io.mortise.protocol.kafka.share.DeadLetters;
import io.mortise.protocol.kafka.share.ShareSettings;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/** Resolves the configs of share groups, falling back to the broker's defaults. Thread-safe. */
record ShareConfigs(GroupConfigManager groups, ShareGroupConfig broker, DeadLetters deadLetters) {
    ShareSettings settings(String group) {
        return groups.groupConfig(group)
                .map(
                        own ->
                                new ShareSettings(
                                        own.shareRecordLockDurationMs(),
                                        own.shareDeliveryCountLimit(),
                                        own.sharePartitionMaxRecordLocks(),
                                        own.shareRenewAcknowledgeEnable(),
                                        own.shareIsolationLevel()
                                                == IsolationLevel.READ_UNCOMMITTED,
                                        deadLetters.topic(group)))
                .orElseGet(
                        () ->
                                new ShareSettings(
                                        broker.shareGroupRecordLockDurationMs(),
                                        broker.shareGroupDeliveryCountLimit(),
                                        broker.shareGroupPartitionMaxRecordLocks(),
                                        GroupConfig.SHARE_RENEW_ACKNOWLEDGE_ENABLE_DEFAULT,
                                        false,
                                        null));
    }

    /**
     * Returns the strategy that selects the group's start offset in a partition it has not read
     * before.
     */
    ShareGroupAutoOffsetResetStrategy start(String group) {
        return groups.groupConfig(group)
                .map(GroupConfig::shareAutoOffsetReset)
                .orElseGet(GroupConfig::defaultShareAutoOffsetReset);
    }
}
