// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.objects;

import io.mortise.spi.plugin.PluginContext;

import org.osgi.annotation.versioning.ConsumerType;

import java.io.IOException;

/** The service of a plugin of the kind {@code remote} that provides an object store. */
@ConsumerType
public interface ObjectStoreProvider {
    /** Returns the value of {@code remoteStorage.store} that selects this store. */
    String name();

    /**
     * Creates the client. It must not contact the store, because the broker also starts during an
     * outage.
     *
     * @throws IllegalArgumentException if a setting is invalid
     */
    ObjectStore open(PluginContext context) throws IOException;
}
