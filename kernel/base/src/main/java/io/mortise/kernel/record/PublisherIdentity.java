// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.record;

import io.mortise.spi.broker.Topic;
import io.mortise.spi.connector.PublisherHeaders;

/** The topic setting under which messages are stored with the {@link PublisherHeaders}. */
public final class PublisherIdentity {
    public static final String CONFIG = "message.publisher.enable";

    private PublisherIdentity() {}

    /** Returns true if a topic stores the publisher of each message. */
    public static boolean isStoredBy(Topic topic) {
        return Boolean.parseBoolean(topic.config(CONFIG));
    }

    /** Returns true for the name of one of the {@link PublisherHeaders}. */
    public static boolean isHeader(String name) {
        return name.equals(PublisherHeaders.CLIENT_ID) || name.equals(PublisherHeaders.USER_NAME);
    }
}
