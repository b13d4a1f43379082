// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * The body of a frame on a {@link NodeStream}. Each kind is a record with a static method {@code
 * read}, and {@code NodeStreamFormatTest} compares its bytes with stored ones.
 */
public interface Body {
    /** Writes the fields. It neither changes nor releases the buffers among them. */
    void write(ByteBuf out);

    /** Returns the approximate size of a payload, so that {@link #encode} allocates only once. */
    default int sizeHint() {
        return 0;
    }

    /** Returns the bytes in a heap buffer that needs no release. */
    default ByteBuf encode() {
        ByteBuf out = Unpooled.buffer(64 + sizeHint());
        write(out);
        return out;
    }
}
