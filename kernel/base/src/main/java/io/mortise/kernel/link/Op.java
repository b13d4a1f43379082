// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.link;

/** The kinds of requests on a {@link NodeStream}. The ordinal is sent, so new kinds come last. */
public enum Op {
    // The stream itself.
    RESPONSE,
    REFUSAL,
    // The node's life cycle and metadata.
    START,
    HEARTBEAT,
    LEAVE,
    SYNC,
    SNAPSHOT,
    METADATA,
    PROPOSE,
    // Mirrors.
    OFFSETS,
    READ,
    UNWATCH,
    FIND_OFFSET,
    POSTINGS,
    // Sessions in general.
    OPEN,
    ADOPT,
    LISTED,
    UNSTORED,
    RETAINED_PAGE,
    RETAINED_LOAD,
    TABLE,
    NEWEST_TABLE,
    // One session, whose number begins the body.
    PUBLISH,
    RELEASE_ID,
    EVENT,
    BARRIER,
    UNCLAIM,
    UNSETTLED,
    COUNT,
    DISCARD_WILL,
    RETURN,
    END,
    INSPECT,
    // One session's shared subscriptions.
    GROUP_JOIN,
    GROUP_COMMAND,
    GROUP_LEFT,
    GROUP_DELIVERY,
    GROUP_UNSTORED,
    GROUP_CLOSED,
    // Administration.
    CLIENTS,
    CLIENT_ACTIVITY,
    CLIENT_CLOSE,
    CLIENT_EVENT,
    TRACES,
    TRACED_PACKET,

    // Tenants.
    QUOTA_USE
}
