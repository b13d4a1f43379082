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

/** The configs of share groups: a group's own, else the broker's. Any thread. */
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

    /** Where it begins in a partition that is new to it. */
    ShareGroupAutoOffsetResetStrategy start(String group) {
        return groups.groupConfig(group)
                .map(GroupConfig::shareAutoOffsetReset)
                .orElseGet(GroupConfig::defaultShareAutoOffsetReset);
    }
}
