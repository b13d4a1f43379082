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

import java.util.Optional;

/** Resolves the configs of share groups, falling back to the broker's defaults. Thread-safe. */
record ShareConfigs(GroupConfigManager groups, ShareGroupConfig broker, DeadLetters deadLetters) {
    ShareSettings settings(String group) {
        Optional<GroupConfig> own = groups.groupConfig(group);
        return new ShareSettings(
                own.flatMap(GroupConfig::shareRecordLockDurationMs)
                        .orElseGet(broker::shareGroupRecordLockDurationMs),
                own.flatMap(GroupConfig::shareDeliveryCountLimit)
                        .orElseGet(broker::shareGroupDeliveryCountLimit),
                own.flatMap(GroupConfig::sharePartitionMaxRecordLocks)
                        .orElseGet(broker::shareGroupPartitionMaxRecordLocks),
                own.flatMap(GroupConfig::shareRenewAcknowledgeEnable)
                        .orElse(GroupConfig.SHARE_RENEW_ACKNOWLEDGE_ENABLE_DEFAULT),
                own.flatMap(GroupConfig::shareIsolationLevel).orElse(IsolationLevel.READ_COMMITTED)
                        == IsolationLevel.READ_UNCOMMITTED,
                own.isPresent() ? deadLetters.topic(group) : null);
    }

    /**
     * Returns the strategy that selects the group's start offset in a partition it has not read
     * before.
     */
    ShareGroupAutoOffsetResetStrategy start(String group) {
        return groups.groupConfig(group)
                .flatMap(GroupConfig::shareAutoOffsetReset)
                .orElseGet(GroupConfig::defaultShareAutoOffsetReset);
    }
}
