// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.record;

/** The result of validating a record batch. */
public enum BatchFault {
    /** The batch is valid. */
    NONE,
    /** Fewer bytes than the batch declares. */
    TRUNCATED,
    /** A version other than 2. */
    UNSUPPORTED_MAGIC,
    /** The checksum does not match. */
    CORRUPT,
    /** The compression codec is unknown. */
    UNKNOWN_COMPRESSION,
    /** Record count and last offset delta contradict each other or the records. */
    BAD_COUNT,
    /** A record cannot be parsed or decompressed. */
    MALFORMED_RECORD,
    /** The decompressed records would exceed the size limit. */
    TOO_LARGE
}
