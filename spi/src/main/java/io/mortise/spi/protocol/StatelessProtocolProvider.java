// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.spi.protocol;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An optional ability of a {@link ProtocolProvider}: the plugin also runs on broker nodes, which
 * store nothing. Those nodes relay the connections of all other protocols to the active node.
 */
@ConsumerType
public interface StatelessProtocolProvider {
    /**
     * Starts the plugin on a broker node. The contract is that of {@link ProtocolProvider#start}.
     */
    Protocol startStateless(StatelessProtocolContext context) throws Exception;
}
