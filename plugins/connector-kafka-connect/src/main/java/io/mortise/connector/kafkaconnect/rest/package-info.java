// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Implements Kafka Connect's REST API, so that its tools can manage hosted connectors. Each request
 * is translated into requests to the broker's administration API, with the caller's identity.
 */
@NullMarked
package io.mortise.connector.kafkaconnect.rest;

import org.jspecify.annotations.NullMarked;
