// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

/**
 * A client that is connected.
 *
 * @param id of the connection, unique in this process
 * @param name as the client calls itself; empty if its protocol has not said
 * @param plugin id of the plugin that speaks with it
 * @param address host and port of the peer
 * @param principal null if it is not known
 * @param sinceMillis when it was accepted, in milliseconds since 1970
 * @param control to look at it and close it
 */
public record Client(
        String id,
        String name,
        String plugin,
        String listener,
        String address,
        @Nullable Principal principal,
        boolean encrypted,
        long sinceMillis,
        ClientControl control) {}
