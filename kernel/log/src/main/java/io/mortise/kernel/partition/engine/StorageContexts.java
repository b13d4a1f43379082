// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.partition.engine;

import io.mortise.kernel.directory.LogDirectory;
import io.mortise.spi.storage.StorageContext;

import java.io.IOException;

/** Creates the context with which an engine is opened in a directory. May block. */
@FunctionalInterface
public interface StorageContexts {
    StorageContext over(LogDirectory directory) throws IOException;
}
