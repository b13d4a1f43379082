// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Finds Kafka Connect plugins, loads each in its own class loader, and unloads them. */
@NullMarked
package io.mortise.connector.kafkaconnect.plugin;

import org.jspecify.annotations.NullMarked;
