// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Sink and source connectors for a remote Kafka cluster. */
@NullMarked
package io.mortise.connector.kafka;

import org.jspecify.annotations.NullMarked;
