// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/** AMQP 1.0 and JMS with real clients, and beside other brokers. */
@NullMarked
package io.mortise.tests.amqp10;

import org.jspecify.annotations.NullMarked;
