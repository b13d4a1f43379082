// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The handlers of Kafka requests, one class per API, and their supporting classes. */
@NullMarked
package io.mortise.protocol.kafka.handler;

import org.jspecify.annotations.NullMarked;
