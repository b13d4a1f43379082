// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** Sink and source connectors for a remote MQTT broker. */
@NullMarked
package io.mortise.connector.mqtt;

import org.jspecify.annotations.NullMarked;
