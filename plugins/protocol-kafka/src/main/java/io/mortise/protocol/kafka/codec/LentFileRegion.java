// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.protocol.kafka.codec;

import io.netty.channel.DefaultFileRegion;

import java.nio.channels.FileChannel;

/**
 * A file region that does not own its file. Unlike Netty's default, it leaves the file open after
 * sending.
 */
final class LentFileRegion extends DefaultFileRegion {
    LentFileRegion(FileChannel file, long position, long count) {
        super(file, position, count);
    }

    @Override
    protected void deallocate() {
        // The file is released when the slice that owns it is closed.
    }
}
