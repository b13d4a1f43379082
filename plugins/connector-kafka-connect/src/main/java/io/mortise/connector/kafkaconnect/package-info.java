// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Hosts unmodified Kafka Connect connectors. {@code plugin} finds and loads them, {@code record}
 * converts and transforms records, {@code task} runs them, and {@code rest} serves Kafka Connect's
 * REST API. {@code camel} runs the Kamelets of Apache Camel.
 */
@NullMarked
package io.mortise.connector.kafkaconnect;

import org.jspecify.annotations.NullMarked;
