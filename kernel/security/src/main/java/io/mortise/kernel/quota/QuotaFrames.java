// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.quota;

import io.mortise.kernel.stream.Body;
import io.mortise.kernel.stream.Op;
import io.mortise.kernel.stream.Request;
import io.mortise.kernel.stream.Wire;
import io.mortise.spi.TenantId;
import io.netty.buffer.ByteBuf;

import java.util.List;

/** The bodies with which a broker node reports the use of quotas. */
final class QuotaFrames {
    private QuotaFrames() {}

    /** One tenant's connections on the node, and its bytes since the last report. */
    record Use(TenantId tenant, int connections, long publishedBytes, long consumedBytes) {}

    /** The use of all tenants that have clients on the node. */
    record UseReport(List<Use> uses) implements Request {
        static UseReport read(ByteBuf in) {
            return new UseReport(
                    Wire.getList(
                            in,
                            _ ->
                                    new Use(
                                            new TenantId(Wire.getText(in)),
                                            in.readInt(),
                                            in.readLong(),
                                            in.readLong())));
        }

        @Override
        public Op op() {
            return Op.QUOTA_USE;
        }

        @Override
        public void write(ByteBuf out) {
            Wire.putList(
                    out,
                    uses,
                    (_, it) ->
                            Wire.putText(out, it.tenant.name())
                                    .writeInt(it.connections)
                                    .writeLong(it.publishedBytes)
                                    .writeLong(it.consumedBytes));
        }
    }

    /** One tenant's use in the cluster. Its connections are those on the other nodes. */
    record Total(int connections, long publishDebtNanos, long consumeDebtNanos, long storedBytes) {}

    /** The response to {@link UseReport}, with one total for each of its tenants. */
    record Totals(List<Total> totals) implements Body {
        static Totals read(ByteBuf in) {
            return new Totals(
                    Wire.getRest(
                            in,
                            _ ->
                                    new Total(
                                            in.readInt(),
                                            in.readLong(),
                                            in.readLong(),
                                            in.readLong())));
        }

        @Override
        public void write(ByteBuf out) {
            for (Total it : totals) {
                out.writeInt(it.connections)
                        .writeLong(it.publishDebtNanos)
                        .writeLong(it.consumeDebtNanos)
                        .writeLong(it.storedBytes);
            }
        }
    }
}
