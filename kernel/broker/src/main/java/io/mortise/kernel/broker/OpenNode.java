// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.broker;

import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.plugin.PluginHost;
import io.mortise.spi.admin.Administration;
import io.mortise.spi.broker.Broker;

/** A node of any role, as {@link EmbeddedBroker} shows it. */
public interface OpenNode extends AutoCloseable {
    /** Returns true if the node serves clients and every protocol that has not failed is ready. */
    boolean isReady();

    Broker broker();

    Administration administration();

    ConsoleAccess console();

    PluginHost plugins();

    Listeners listeners();

    @Override
    void close();
}
