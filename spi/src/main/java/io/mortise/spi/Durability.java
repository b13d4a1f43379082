// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.spi;

/**
 * The guarantee that a record must have reached before it is acknowledged to its producer. The
 * constants are ordered from weakest to strongest.
 */
public enum Durability {
    /** The record is never stored. It is only delivered to the subscribers that are connected. */
    NONE,
    /** The record has been assigned an offset and is held in the broker's memory. */
    MEMORY,
    /**
     * The record has been written to the operating system. It survives a crash of the process, but
     * not of the machine.
     */
    OS,
    /**
     * The record has been forced to the device (fdatasync, with group commit) and survives a power
     * loss. This is the default.
     */
    DISK
}
