// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import java.util.List;

/** What kind a message is of; the constants stand in the order of their numbers. */
@SuppressWarnings("EnumOrdinal") // the order is the protocol's
public enum MessageType {
    UNSPECIFIED,
    NORMAL,
    FIFO,
    DELAY,
    TRANSACTION,
    LITE,
    PRIORITY;

    private static final List<MessageType> ALL = List.of(values());

    static MessageType of(int number) {
        return number >= 0 && number < ALL.size() ? ALL.get(number) : UNSPECIFIED;
    }

    int number() {
        return ordinal();
    }
}
