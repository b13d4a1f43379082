// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.testing.stubs;

import io.mortise.spi.runtime.StorageFile;

import java.io.IOException;
import java.nio.ByteBuffer;

/** A base for a fake {@link StorageFile} without direct I/O. */
public interface StorageFileStub extends StorageFile {
    @Override
    default boolean appendDirect(ByteBuffer[] sources, long position) throws IOException {
        return false;
    }
}
