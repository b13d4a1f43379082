// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc;

import io.mortise.protocol.rocketmq.core.GroupId;
import io.mortise.protocol.rocketmq.core.Services;
import io.mortise.protocol.rocketmq.grpc.wire.Resource;
import io.mortise.spi.TenantId;

/**
 * Names the topics and groups of a tenant's gRPC clients. As in RocketMQ, their namespace is
 * ignored. It is a prefix only of a topic or group that exists under that prefix, so that clients
 * keep the messages and offsets that are stored there. Thread-safe.
 */
record ResourceNames(Services services, TenantId tenant) {
    private static final String DEAD_LETTERS = "%DLQ%";

    String topic(Resource topic) {
        if (topic.namespace().isEmpty()) {
            return topic.name();
        }
        if (topic.name().startsWith(DEAD_LETTERS)) {
            String group = topic.name().substring(DEAD_LETTERS.length());
            return DEAD_LETTERS + group(new Resource(topic.namespace(), group));
        }
        String prefixed = prefixed(topic);
        return services.catalog().find(tenant, prefixed) == null ? topic.name() : prefixed;
    }

    String group(Resource group) {
        if (group.namespace().isEmpty()) {
            return group.name();
        }
        String prefixed = prefixed(group);
        return services.groups().exists(new GroupId(tenant, prefixed)) ? prefixed : group.name();
    }

    /** Returns the name that a remoting client with the same namespace would use. */
    private static String prefixed(Resource resource) {
        return resource.namespace() + "%" + resource.name();
    }
}
