// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import org.jspecify.annotations.Nullable;

/**
 * The kinds of frames on a {@link NodeStream}. A released code and its body never change: a changed
 * body is a new kind, which is sent only from a new feature level on.
 */
public enum Op {
    // The stream itself.
    RESPONSE(0),
    REFUSAL(1),
    // The node's life cycle and metadata.
    START(2),
    HEARTBEAT(3),
    LEAVE(4),
    SYNC(5),
    SNAPSHOT(6),
    METADATA(7),
    PROPOSE(8),
    // Mirrors.
    OFFSETS(9),
    READ(10),
    UNWATCH(11),
    FIND_OFFSET(12),
    POSTINGS(13),
    // Sessions in general. The code 14 is retired.
    ADOPT(15),
    LISTED(16),
    UNSTORED(17),
    RETAINED_PAGE(18),
    RETAINED_LOAD(19),
    TABLE(20),
    NEWEST_TABLE(21),
    // One session, whose number begins the body.
    PUBLISH(22),
    RELEASE_ID(23),
    EVENT(24),
    BARRIER(25),
    UNCLAIM(26),
    UNSETTLED(27),
    COUNT(28),
    DISCARD_WILL(29),
    RETURN(30),
    END(31),
    INSPECT(32),
    // One session's shared subscriptions.
    GROUP_JOIN(33),
    GROUP_COMMAND(34),
    GROUP_LEFT(35),
    GROUP_DELIVERY(36),
    GROUP_UNSTORED(37),
    GROUP_CLOSED(38),
    // Administration.
    CLIENTS(39),
    CLIENT_ACTIVITY(40),
    CLIENT_CLOSE(41),
    CLIENT_EVENT(42),
    TRACES(43),
    TRACED_PACKET(44),

    // Tenants.
    QUOTA_USE(45),

    // Requests that the same active node applies once.
    NUMBERED_OPEN(46),
    CONFIRM_OPEN(47),
    NUMBERED(48),
    ANSWERED(49),

    // Appends of broker nodes, and packs.
    APPEND(50),
    READ_STORED(51),
    STORE_STATE(52),
    STORE_PROBE(53),
    UPLOAD(54),

    // Streams to journal nodes.
    JOURNAL_STATE(55),
    PUT_PACK(56),
    READ_PACK(57),

    // Rates of topics and clients.
    TRAFFIC(58),

    // Tasks of connectors, in both directions.
    TASK(59),

    // The trial of a plugin on a broker node.
    STAGE_PLUGIN(60),

    // The publishes that a broker node has refused.
    REFUSED_PUBLISHES(61),
    // The counts of a shared subscription, from feature level 23 on.
    GROUP_PROGRESS(62),
    // Several publishes of one session, from feature level 23 on.
    PUBLISH_RUN(63),

    // The planned stop of the active node, from feature level 23 on.
    DRAINED(64),

    // The plugins that have failed on a broker node, from feature level 23 on.
    FAILED_PLUGINS(65),

    // Like GROUP_JOIN, for a member that excludes its own messages, from feature level 23 on.
    GROUP_JOIN_NO_LOCAL(66);

    private static final @Nullable Op[] BY_CODE = new Op[1 << Byte.SIZE];

    static {
        for (Op op : values()) {
            BY_CODE[op.code] = op;
        }
    }

    private final int code;

    Op(int code) {
        this.code = code;
    }

    /**
     * Returns the kind with a code from 0 to 255.
     *
     * @throws IllegalArgumentException if this release has none
     */
    public static Op of(int code) {
        Op op = BY_CODE[code];
        if (op == null) {
            throw new IllegalArgumentException("unknown kind of frame: " + code);
        }
        return op;
    }

    public int code() {
        return code;
    }

    /** Returns true for the requests that append records, and those that must follow them. */
    boolean isWrite() {
        return this == NUMBERED || this == APPEND || this == BARRIER;
    }
}
