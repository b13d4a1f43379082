// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.amqp.codec;

/** The properties of class basic, in the order of their flags, highest bit first. */
public enum Property {
    CONTENT_TYPE(Type.SHORT_STRING),
    CONTENT_ENCODING(Type.SHORT_STRING),
    HEADERS(Type.TABLE),
    DELIVERY_MODE(Type.OCTET),
    PRIORITY(Type.OCTET),
    CORRELATION_ID(Type.SHORT_STRING),
    REPLY_TO(Type.SHORT_STRING),
    EXPIRATION(Type.SHORT_STRING),
    MESSAGE_ID(Type.SHORT_STRING),
    TIMESTAMP(Type.LONG_LONG),
    TYPE(Type.SHORT_STRING),
    USER_ID(Type.SHORT_STRING),
    APP_ID(Type.SHORT_STRING),
    CLUSTER_ID(Type.SHORT_STRING);

    private static final Property[] ALL = values();

    private final Type type;

    Property(Type type) {
        this.type = type;
    }

    /** The wire type of a property value. */
    enum Type {
        SHORT_STRING,
        TABLE,
        OCTET,
        LONG_LONG
    }

    Type type() {
        return type;
    }

    int flag() {
        return 0x8000 >>> ordinal();
    }

    static Property at(int index) {
        return ALL[index];
    }

    static int count() {
        return ALL.length;
    }
}
