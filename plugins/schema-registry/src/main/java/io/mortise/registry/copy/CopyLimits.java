// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.registry.copy;

/** The plugin's settings {@code maxSchemaBytes} and {@code maxBytesPerTenant}. */
public record CopyLimits(int schemaBytes, long tenantBytes) {}
