// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

/**
 * The name of a topic or group.
 *
 * @param namespace the namespace, or an empty string if there is none
 */
public record Resource(String namespace, String name) {
    static Resource read(ProtobufFields fields) {
        return new Resource(fields.text(1), fields.text(2));
    }

    Encoder write() {
        return new Encoder().text(1, namespace).text(2, name);
    }
}
