// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Runs Apache Kafka's group coordinator, and a transaction coordinator built on its runtime, on the
 * broker's log. This is the only package that may import Kafka's coordinator, server, storage and
 * metadata classes, which change with every minor version. The rest of the plugin uses it through
 * {@link io.mortise.protocol.kafka.coordinator.Groups} and {@link
 * io.mortise.protocol.kafka.coordinator.Transactions}.
 */
@NullMarked
package io.mortise.protocol.kafka.coordinator;

import org.jspecify.annotations.NullMarked;
