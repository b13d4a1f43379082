// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

import com.fasterxml.jackson.core.JacksonException;

import java.io.IOException;
import java.security.cert.CertificateException;

/** A failed request to a peer. The message gives the reason and refers to the peer as "it". */
public final class PeerException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean needsOperator;

    private PeerException(String message, boolean needsOperator) {
        super(message);
        this.needsOperator = needsOperator;
    }

    static PeerException unavailable(String message) {
        return new PeerException(message, false);
    }

    public static PeerException incompatible(String message) {
        return new PeerException(message, true);
    }

    /** Translates a failure of the socket, of TLS or of a decoder. */
    public static PeerException of(Throwable failure) {
        Throwable root = failure;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof PeerException known) {
                return known;
            }
            if (cause instanceof CertificateException) {
                return incompatible(
                        "it has a different cluster.key: copy the same key file to every node");
            }
            if (cause instanceof JacksonException) {
                return incompatible(
                        "its response cannot be read: run the same release on every node");
            }
            root = cause;
        }
        String message = root.getMessage() == null ? root.toString() : root.getMessage();
        return unavailable(
                message.contains("Connection refused")
                        ? "the connection was refused, so it is probably not running"
                        : message);
    }

    /** Returns true if retrying cannot succeed until a node's configuration or version changes. */
    public boolean needsOperator() {
        return needsOperator;
    }
}
