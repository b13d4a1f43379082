// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

import org.junit.jupiter.api.Tag;

@Tag("system")
class StreamSourceKitTest extends QueueSourceKitTest {
    @Override
    String queueType() {
        return "stream";
    }
}
