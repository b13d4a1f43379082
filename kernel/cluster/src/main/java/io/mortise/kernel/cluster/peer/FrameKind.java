// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

/** The purpose of a frame on the peer link. A response has the kind of its request. */
public enum FrameKind {
    /** Asks for a node's identity, member list and report. */
    STATUS(1),

    /**
     * Asks the active node to serve a client. After a positive response, the client's bytes follow.
     */
    RELAY(2);

    private final int code;

    FrameKind(int code) {
        this.code = code;
    }

    int code() {
        return code;
    }

    static FrameKind of(int code) throws PeerException {
        for (FrameKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw PeerException.incompatible("it sent a frame of the unknown kind " + code);
    }
}
