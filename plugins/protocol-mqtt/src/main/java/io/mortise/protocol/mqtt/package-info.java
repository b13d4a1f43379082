// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** The entry point of the MQTT 3.1, 3.1.1 and 5.0 plugin. */
@NullMarked
package io.mortise.protocol.mqtt;

import org.jspecify.annotations.NullMarked;
