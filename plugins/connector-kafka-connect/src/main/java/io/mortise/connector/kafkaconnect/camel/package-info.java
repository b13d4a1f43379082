// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
/**
 * Runs the Kamelets of Apache Camel that {@code kamelets.yaml} lists, as sources and sinks. Camel
 * comes from the catalogue, and is called by reflection, so that no build downloads it.
 */
@NullMarked
package io.mortise.connector.kafkaconnect.camel;

import org.jspecify.annotations.NullMarked;
