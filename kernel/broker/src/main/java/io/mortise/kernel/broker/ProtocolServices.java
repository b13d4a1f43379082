// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.broker;

import io.mortise.kernel.admin.RunningProtocols;
import io.mortise.kernel.listener.Listeners;
import io.mortise.kernel.node.PluginEnvironment;
import io.mortise.spi.broker.Broker;
import io.mortise.spi.protocol.Audit;
import io.mortise.spi.protocol.ClientSupervision;
import io.mortise.spi.queue.Queues;
import io.mortise.spi.security.AccessControl;
import io.mortise.spi.transaction.Transaction;

import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

/** The broker services that protocol and admin plugins receive. */
record ProtocolServices(
        PluginEnvironment environment,
        Broker broker,
        Queues queues,
        Supplier<Transaction> transactions,
        AccessControl accessControl,
        Audit audit,
        ClientSupervision supervision,
        Listeners listeners,
        RunningProtocols running,
        ConcurrentMap<String, InMemoryDefinitions> transientDefinitions) {}
