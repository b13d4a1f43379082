// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.storage;

import io.mortise.spi.LogId;

import org.jspecify.annotations.Nullable;

/**
 * Describes stored data that an engine cannot serve.
 *
 * @param log the affected log, or null if it can no longer be determined from the data
 * @param file the path of the file within the engine's directory
 * @param fromOffset the first unreadable offset, or -1 if it is unknown
 * @param toOffset the offset after the last unreadable one, or -1 if it is unknown
 * @param problem one sentence that says what is wrong
 * @param remedy one sentence that says what the operator can do
 */
public record StorageProblem(
        @Nullable LogId log,
        String file,
        long fromOffset,
        long toOffset,
        String problem,
        String remedy) {}
