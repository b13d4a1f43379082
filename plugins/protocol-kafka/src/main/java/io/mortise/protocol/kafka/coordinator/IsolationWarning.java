// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.kafka.coordinator;

import org.apache.kafka.coordinator.group.GroupConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Logs a warning for the first share group of a tenant that relies on the default isolation level,
 * which differs from Apache Kafka's. Thread-safe.
 */
final class IsolationWarning {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationWarning.class);

    private final Set<String> groupsWithOwnLevel = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean warned = new AtomicBoolean();

    /** Called with all configs that are set on a group, whenever they change. */
    void configured(String group, Map<String, String> configs) {
        if (configs.containsKey(GroupConfig.SHARE_ISOLATION_LEVEL_CONFIG)) {
            groupsWithOwnLevel.add(group);
        } else {
            groupsWithOwnLevel.remove(group);
        }
    }

    /** Called when a share group starts to read a partition. */
    void started(String group) {
        if (!groupsWithOwnLevel.contains(group) && !warned.getAndSet(true)) {
            LOG.warn(
                    "Share group '{}' has the default isolation level, read_committed; Apache"
                        + " Kafka's default is read_uncommitted. If such a group needs the records"
                        + " of open or aborted transactions, set its share.isolation.level",
                    group.replaceAll("\\p{Cntrl}", "?"));
        }
    }
}
