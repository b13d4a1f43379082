// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

import org.osgi.annotation.versioning.ConsumerType;

import java.util.List;

/**
 * The entry point of a plugin that provides formats for keys and values, discovered through {@link
 * java.util.ServiceLoader}. Every connector can select these formats with the settings {@code
 * key.format} and {@code value.format}.
 */
@ConsumerType
public interface FormatProvider {
    /** Returns the plugin's formats. The result must be the same on every call. */
    List<RecordFormat> formats();
}
