// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.mortise.spi.Refusal;
import io.netty.buffer.ByteBuf;

/** The response to a request that has failed. */
record Refused(Refusal refusal) implements Body {
    static Refused read(ByteBuf in) {
        return new Refused(Wire.getRefusal(in));
    }

    @Override
    public void write(ByteBuf out) {
        Wire.putRefusal(out, refusal);
    }
}
