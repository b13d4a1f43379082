// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.convert;

import io.mortise.spi.record.Header;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * A key or value, with the headers of its record.
 *
 * @param bytes the key or value, or null if the record has none
 */
@SuppressWarnings("ArrayRecordComponent") // Passed through and never compared.
record Content(byte @Nullable [] bytes, List<Header> headers) {}
