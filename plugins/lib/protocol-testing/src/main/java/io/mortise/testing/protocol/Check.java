// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.testing.protocol;

/** The checks of {@link ProtocolTck}, by which a protocol declares what its model lacks. */
public enum Check {
    /** A wrong password and an unknown user are refused. */
    WRONG_PASSWORD,
    /** A client without credentials is refused if the broker admits no anonymous clients. */
    ANONYMOUS_LOGIN,
    /** A denied publish is refused and not stored. */
    DENIED_WRITE,
    /** A denied subscriber receives nothing. */
    DENIED_READ,
    /** A withdrawn right ends the deliveries to an open subscription, and others get them. */
    WITHDRAWN_READ,
    /** A withdrawn right ends the publishing on an open connection. */
    WITHDRAWN_WRITE,
    /** The connections of a deleted user are closed, and others get the messages. */
    DELETED_USER,
    /** A client publishes in its own tenant, and is listed only there. */
    TENANT_OF_PUBLISHER,
    /** A subscriber receives only the messages of its own tenant. */
    TENANT_OF_SUBSCRIBER,
    /** The quota {@code connections} holds. */
    CONNECTION_QUOTA,
    /** The quota {@code stored.bytes} holds. */
    STORAGE_QUOTA,
    /** The quota {@code publish.bytes.per.second} holds. */
    PUBLISH_RATE,
    /** The quota {@code consume.bytes.per.second} holds. */
    CONSUME_RATE,
    /** Requests that arrive one byte at a time are understood. */
    SPLIT_FRAMES,
    /** A subscriber that does not read takes bounded memory, and delays no other client. */
    SLOW_READER,
    /** A message is not acknowledged before it is forced to the disk. */
    HELD_WRITE,
    /** A message is not acknowledged if the disk fails. */
    FAILED_WRITE,
    /** No buffer is leaked, even by refused, truncated and invalid requests. */
    BUFFER_LEAKS,
    /** Uninstalling the plugin closes its clients and frees its class loader. */
    UNLOADING
}
