// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Converts records between the broker's bytes and Kafka Connect's data, and transforms them. */
@NullMarked
package io.mortise.connector.kafkaconnect.record;

import org.jspecify.annotations.NullMarked;
