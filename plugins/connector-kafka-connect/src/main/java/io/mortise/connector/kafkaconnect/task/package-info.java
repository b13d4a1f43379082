// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Runs Kafka Connect's connectors and tasks as its workers do. */
@NullMarked
package io.mortise.connector.kafkaconnect.task;

import org.jspecify.annotations.NullMarked;
