// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.rocketmq.grpc.wire;

import java.util.List;

/** The type of a message. The constants are declared in the order of their wire numbers. */
@SuppressWarnings("EnumOrdinal") // the ordinals are the wire numbers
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
