// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.broker;

/** Selects the member of a shared subscription that receives a message. */
public enum ShareStrategy {
    /** The members that have capacity take turns. */
    ROUND_ROBIN,
    /**
     * The member that has been connected to the group for the longest time receives all messages.
     */
    STICKY,
    /**
     * The messages of one client id go to one member for as long as the members do not change. A
     * message whose record names no publisher is treated as with {@link #HASH_ADDRESS}.
     */
    HASH_CLIENT_ID,
    /** The messages of one address go to one member for as long as the members do not change. */
    HASH_ADDRESS
}
