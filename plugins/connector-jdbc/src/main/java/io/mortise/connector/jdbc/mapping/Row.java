// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.connector.jdbc.mapping;

import io.mortise.spi.connector.SinkRecord;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The table row that a record is mapped to.
 *
 * @param shape the table and columns; rows of the same shape share this object
 * @param values the converted values, in the order of the shape's columns
 * @param key the values of the key columns; empty if there is no key
 */
public record Row(
        SinkRecord source, Shape shape, List<@Nullable Object> values, List<Object> key) {}
