// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.traffic;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Wire;
import io.netty.buffer.ByteBuf;

import java.util.List;

/** The publishes that one node has refused since its last report. */
public record RefusalReport(List<Refused> refused) implements Body {
    /**
     * The refusals of one protocol in one tenant that have the same reason.
     *
     * @param reason the name of a {@link io.mortise.spi.Reason}, or {@link #QUEUE_FULL}
     * @param message the message of the last one, or the name of the full queue
     */
    public record Refused(String tenant, String plugin, String reason, String message, long count) {
        /** The reason of the refusals by one full queue. */
        public static final String QUEUE_FULL = "QUEUE_FULL";

        /** Returns the sum of these and later refusals. */
        public Refused plus(Refused later) {
            return new Refused(tenant, plugin, later.reason, later.message, count + later.count);
        }

        private static Refused read(ByteBuf in) {
            return new Refused(
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    Wire.getText(in),
                    in.readLong());
        }

        private void write(ByteBuf out) {
            List.of(tenant, plugin, reason, message).forEach(it -> Wire.putText(out, it));
            out.writeLong(count);
        }
    }

    static RefusalReport read(ByteBuf in) {
        return new RefusalReport(Wire.getList(in, Refused::read));
    }

    @Override
    public void write(ByteBuf out) {
        Wire.putList(out, refused, (to, it) -> it.write(to));
    }
}
