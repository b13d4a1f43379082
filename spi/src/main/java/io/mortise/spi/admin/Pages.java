// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.io.InputStream;

/**
 * Static files for web browsers that one plugin provides and another serves. They are served
 * without a login.
 */
@ConsumerType
@FunctionalInterface
public interface Pages {
    /**
     * Opens a file. This method may block. It may be called from any thread except an event loop.
     *
     * @param path a relative path without {@code ..}, such as {@code assets/main.js}. With the
     *     suffix {@code .gz}, it selects the gzip-compressed form of the same file
     * @return a stream that the caller must close, or null if there is no such file
     */
    @Nullable InputStream open(String path) throws IOException;
}
