// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.service;

import io.mortise.kernel.admin.AdminCall;
import io.mortise.kernel.admin.Page;
import io.mortise.kernel.admin.TopicReaders;

/**
 * Readers of a topic that are connectors. They do not prevent a deletion by Kafka's admin API, as
 * in Kafka Connect.
 */
interface ReadingConnectors extends TopicReaders {
    @Override
    default String noun() {
        return "connector";
    }

    @Override
    default boolean preventsDeletion() {
        return false;
    }

    /** Returns true if the connector belongs on the page and the caller may see it. */
    default boolean isListed(AdminCall call, Page<Reader> page, String key, String name) {
        return page.wants(key) && page.matches(name) && call.seesConnector(name);
    }
}
