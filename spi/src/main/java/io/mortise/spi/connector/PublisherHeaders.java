// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * The names of the headers that identify the publisher of a record. Their values are UTF-8.
 *
 * <p>Only a sink that {@linkplain SinkConnector#needsPublisher asks for them} may trust these
 * headers. For any other sink, a header with one of these names was written by a client.
 */
public final class PublisherHeaders {
    /** The publisher's client id. Absent if its protocol has no client ids. */
    public static final String CLIENT_ID = "m.c";

    /** The publisher's authenticated user name. Absent if the publisher was anonymous. */
    public static final String USER_NAME = "m.w";

    private PublisherHeaders() {}
}
