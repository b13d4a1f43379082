// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.listener;

import io.mortise.spi.security.Principal;

import org.jspecify.annotations.Nullable;

/**
 * A connected client.
 *
 * @param id the connection's id, unique in this process
 * @param name the client's own name, or empty if its protocol has not reported one
 * @param plugin the id of the plugin that serves the connection
 * @param address the peer's host and port
 * @param principal the client's principal, or null if unknown
 * @param sinceMillis when the connection was accepted, in milliseconds since the epoch
 * @param control inspects and closes the connection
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
