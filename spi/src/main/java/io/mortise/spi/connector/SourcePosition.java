// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi.connector;

/**
 * The position at which a source resumes reading. The connector defines the format of both
 * components.
 *
 * @param partition a partition of the external system, such as a table, a file or a queue
 * @param offset the position after the record within that partition
 */
public record SourcePosition(String partition, String offset) {}
