// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.amqp;

class StreamSourceKitTest extends QueueSourceKitTest {
    @Override
    String queueType() {
        return "stream";
    }
}
