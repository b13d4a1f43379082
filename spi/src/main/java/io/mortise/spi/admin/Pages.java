// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;
import java.io.InputStream;

/** Files for browsers, which one plugin has and another serves. They are shown without a login. */
@ConsumerType
@FunctionalInterface
public interface Pages {
    /**
     * Opens a file. Any thread but an event loop; may block.
     *
     * @param path relative and without {@code ..}, such as {@code assets/main.js}; with {@code .gz}
     *     behind it the same file compressed by gzip
     * @return null if there is none; the caller closes it
     */
    @Nullable InputStream open(String path) throws IOException;
}
