// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

/** The state of a topic that a link no longer copies from its source. */
public enum PromotionState {
    /** Clients write the topic here, and the link only watches the source. */
    PROMOTED,
    /** As {@link #PROMOTED}, and the link copies new records back to the source. */
    REVERSED,
    /** The topic is read-only again, and the link copies the last records back. */
    REVERTING,
    /** The source has all records and the groups' offsets. The topic stays read-only here. */
    REVERTED;

    boolean isWritable() {
        return this == PROMOTED || this == REVERSED;
    }

    boolean copiesBack() {
        return this == REVERSED || this == REVERTING;
    }
}
