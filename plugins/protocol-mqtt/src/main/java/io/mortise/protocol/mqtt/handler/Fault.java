// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.protocol.mqtt.handler;

import io.mortise.protocol.mqtt.codec.ReasonCode;

/** The reason code and text with which a well-formed packet is rejected. */
record Fault(ReasonCode reason, String text) {}
