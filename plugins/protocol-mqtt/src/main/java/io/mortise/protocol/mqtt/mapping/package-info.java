// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Converts between MQTT packets and broker messages, as specified in docs/mapping.md. No other
 * package translates between the two models.
 */
@NullMarked
package io.mortise.protocol.mqtt.mapping;

import org.jspecify.annotations.NullMarked;
