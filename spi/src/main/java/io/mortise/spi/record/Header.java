// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.record;

/**
 * A record header.
 *
 * @param name the name, which is encoded as UTF-8 on the wire
 * @param value the value. It is not copied, so the caller must not modify it afterwards
 */
@SuppressWarnings("ArrayRecordComponent") // passed through, never compared
public record Header(String name, byte[] value) {}
