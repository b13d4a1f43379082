// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

/**
 * A topic or a group.
 *
 * @param namespace empty for none
 */
public record Resource(String namespace, String name) {
    /** As remoting clients with that namespace spell it. */
    public String fullName() {
        if (namespace.isEmpty()) {
            return name;
        }
        String prefix = name.startsWith("%DLQ%") ? "%DLQ%" : "";
        return prefix + namespace + "%" + name.substring(prefix.length());
    }

    static Resource read(Fields fields) {
        return new Resource(fields.text(1), fields.text(2));
    }

    Encoder write() {
        return new Encoder().text(1, namespace).text(2, name);
    }
}
