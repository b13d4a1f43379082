// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.cluster.peer;

/** The purpose of a frame on the peer link. A response has the kind of its request. */
public enum FrameKind {
    /** Asks for a node's identity, member list and report. */
    STATUS(1, FrameKind.SMALL_BYTES),

    /**
     * Asks the active node to serve a client. After a positive response, the client's bytes follow.
     */
    RELAY(2, FrameKind.SMALL_BYTES),

    /** Asks the active node to handle a request of the command line. */
    ADMIN(3, 32 << 20),

    /** Asks a node for a part of its replica. A response must hold the largest record batch. */
    COPY(4, 128 << 20),

    /** Asks a node for a part of a plugin's jar, or to fetch and check one. */
    BUNDLE(5, 2 << 20),

    /**
     * Registers a broker node, or greets a journal node. After a positive response, the connection
     * is a stream.
     */
    STREAM(6, FrameKind.SMALL_BYTES),

    /** Reports a journal group to the active node, which responds with its orders. */
    JOURNAL(7, FrameKind.SMALL_BYTES),

    /** Asks a member which engines store its replica. */
    STORAGE(8, FrameKind.SMALL_BYTES),
    /** Asks the active node to stop serving, so that a standby can take over. */
    SWITCH(9, FrameKind.SMALL_BYTES);

    static final int SMALL_BYTES = 256 * 1024;

    private final int code;
    private final int maxPayloadBytes;

    FrameKind(int code, int maxPayloadBytes) {
        this.code = code;
        this.maxPayloadBytes = maxPayloadBytes;
    }

    int maxPayloadBytes() {
        return maxPayloadBytes;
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
