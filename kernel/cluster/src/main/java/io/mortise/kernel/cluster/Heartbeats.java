// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster;

import io.mortise.kernel.metadata.NodeJson;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

/** The bodies of the heartbeats on a broker node's stream. */
public final class Heartbeats {
    private Heartbeats() {}

    /** A broker node's heartbeat, whose report is null if it has not changed. */
    public record NodeHeartbeat(BrokerLeases.@Nullable Report report) implements Request {
        public static NodeHeartbeat read(ByteBuf in) {
            return new NodeHeartbeat(
                    in.isReadable() ? NodeJson.decode(in, BrokerLeases.Report.class) : null);
        }

        @Override
        public Op op() {
            return Op.HEARTBEAT;
        }

        @Override
        public void write(ByteBuf out) {
            if (report != null) {
                out.writeBytes(NodeJson.encode(report));
            }
        }
    }

    /** The active node's heartbeat. Its body is empty unless the heap is full. */
    public record ActiveHeartbeat(boolean heapIsFull) implements Request {
        public static ActiveHeartbeat read(ByteBuf in) {
            return new ActiveHeartbeat(in.isReadable() && in.readBoolean());
        }

        @Override
        public Op op() {
            return Op.HEARTBEAT;
        }

        @Override
        public void write(ByteBuf out) {
            if (heapIsFull) {
                out.writeBoolean(true);
            }
        }
    }
}
