// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import java.util.List;

/** The type of a gRPC client. The constants are declared in the order of their wire numbers. */
@SuppressWarnings("EnumOrdinal") // the ordinals are the wire numbers
public enum ClientType {
    UNSPECIFIED,
    PRODUCER,
    PUSH_CONSUMER,
    SIMPLE_CONSUMER,
    PULL_CONSUMER,
    LITE_PUSH_CONSUMER,
    LITE_SIMPLE_CONSUMER;

    private static final List<ClientType> ALL = List.of(values());

    static ClientType of(int number) {
        return number >= 0 && number < ALL.size() ? ALL.get(number) : UNSPECIFIED;
    }

    int number() {
        return ordinal();
    }
}
