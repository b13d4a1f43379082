// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.security;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;

/**
 * The way by which a client reached the broker.
 *
 * @param listener the listener's name, or an empty string if the protocol does not report it
 * @param certificate the client's TLS certificate, which is signed by an authority that the
 *     listener trusts, or null if the client presented none or the protocol does not report it
 */
public record ClientOrigin(String listener, @Nullable X509Certificate certificate) {
    /** The origin of a login whose protocol reports none. It may have come through any listener. */
    public static final ClientOrigin UNKNOWN = new ClientOrigin("", null);
}
