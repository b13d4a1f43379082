// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * The compatibility kit for connectors. Extend {@link
 * io.mortise.spi.testing.connector.SinkConnectorTck} or {@link
 * io.mortise.spi.testing.connector.SourceConnectorTck} and implement access to the external system
 * to inherit the tests that every connector must pass. For additional tests, {@link
 * io.mortise.spi.testing.connector.SinkHarness} and {@link
 * io.mortise.spi.testing.connector.SourceHarness} run individual tasks as the broker does.
 */
@NullMarked
package io.mortise.spi.testing.connector;

import org.jspecify.annotations.NullMarked;
