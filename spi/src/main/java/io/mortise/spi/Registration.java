// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

/**
 * A handle to something that was registered with the kernel. Closing the handle removes the
 * registration, and closing it again has no effect. It may be closed from any thread.
 */
@FunctionalInterface
public interface Registration extends AutoCloseable {
    @Override
    void close();
}
