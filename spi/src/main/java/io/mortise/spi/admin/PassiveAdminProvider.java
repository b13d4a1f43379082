// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.admin;

import io.mortise.spi.protocol.Protocol;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * An optional ability of an {@link AdminProvider}: the plugin also runs on a node of a cluster that
 * is not the active node. When that node becomes active, the plugin is stopped and then started
 * with {@link AdminProvider#start}. Its ports stay open meanwhile.
 */
@ConsumerType
public interface PassiveAdminProvider {
    /** Starts the plugin. The contract is that of {@link AdminProvider#start}. */
    Protocol startPassive(PassiveAdminContext context) throws Exception;
}
