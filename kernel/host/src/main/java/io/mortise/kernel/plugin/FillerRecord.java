// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.plugin;

import org.jspecify.annotations.Nullable;

/** The record with which {@link RecordCaches} displaces a plugin's record from the JDK's cache. */
record FillerRecord(@Nullable FillerRecord content) {}
