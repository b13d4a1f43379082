// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.connector.link;

import static io.mortise.kernel.connector.link.LinkAction.DELETE;
import static io.mortise.kernel.connector.link.LinkAction.PROMOTE;
import static io.mortise.kernel.connector.link.LinkAction.REVERSE;
import static io.mortise.kernel.connector.link.LinkAction.REVERT;
import static io.mortise.kernel.connector.link.LinkAction.SYNC;

import java.util.List;

/**
 * Something that a command on a link would leave behind or break. A check has at most one finding
 * of each kind for a topic and group.
 *
 * @param topic empty if the finding is not about one topic
 * @param group empty if the finding is not about one group
 * @param records the number of offsets or messages that are known to stay behind
 * @param extent rises when the finding becomes worse
 */
public record LinkFinding(
        Kind kind, String topic, String group, String message, long records, long extent) {
    /** The kinds of findings, each with its remedy and the commands that it stops. */
    public enum Kind {
        SOURCE_UNKNOWN("Restore the connection to the source", SYNC, PROMOTE, REVERT, DELETE),
        LINK_STOPPED("Resume or restart the link", PROMOTE, DELETE),
        LINK_PROBLEM("Correct the problem", DELETE),
        TOPIC_UNREADABLE("Correct that in the source, or in the link's topics", PROMOTE, DELETE),
        TOPIC_NOT_COPIED("Wait, or see the link's status for the cause", PROMOTE, DELETE),
        TOPIC_DIVERGED("Save what you need, and delete the topic here", PROMOTE, DELETE),
        PRODUCERS("Stop its producers first", PROMOTE, DELETE),
        OPEN_TRANSACTION("Wait until the transaction ends", PROMOTE, DELETE),
        LAG("Wait until the link has caught up", PROMOTE, DELETE),
        LAST_KNOWN_LAG("Let the link catch up", PROMOTE, DELETE),
        DELAYED_MESSAGES(
                "Wait until 'mortise delayed list' shows none there, or accept this finding",
                PROMOTE,
                DELETE),
        MISSED_DELETIONS(
                "Verify the link, and delete the topic here if a key differs", PROMOTE, DELETE),
        MISSED_RECORDS("Neither side has these records any more"),
        SCHEMAS_NOT_COPIED(
                "Restore the connection to that registry, or delete the conflicting subject here",
                PROMOTE,
                DELETE),
        GROUP_NOT_LINKED(
                "Add the group to source.groups, or delete it in the source",
                SYNC,
                PROMOTE,
                DELETE),
        GROUP_UNREADABLE("Give the link's user Describe on the group", SYNC, PROMOTE, DELETE),
        GROUP_HIDDEN("Give the link's user Describe on the group to have it checked"),
        GROUP_MEMBERS(
                "Stop its consumers; those of Kafka Streams leave only after their session timeout",
                SYNC,
                PROMOTE,
                DELETE),
        GROUP_WAITING("Wait, or see the link's status for the cause", SYNC, PROMOTE, DELETE),
        GROUP_CONFLICT(LinkGroups.CONFLICT_REMEDY, SYNC, PROMOTE, DELETE),
        GROUP_PAST_PROMOTION(
                "Reset the group's offset here, and delete it in the source",
                SYNC,
                PROMOTE,
                DELETE),
        GROUP_OTHER_TOPIC(
                "Link that topic, or delete the group's offsets in it in the source",
                SYNC,
                PROMOTE,
                DELETE),
        GROUP_UNREAD(
                "Let the group catch up, or raise the retention in the source", PROMOTE, DELETE),
        GROUP_NOT_FOLLOWING("See the groups in the link's status", SYNC),
        MISSING_RIGHTS("Grant the right in the source", REVERSE, REVERT),
        CANNOT_RETURN("Correct the cause", REVERT),
        GROUP_MEMBERS_HERE(
                "Stop its consumers; those of Kafka Streams leave only after their session timeout",
                REVERT),
        GROUP_NOT_RETURNED("Add the group to source.groups, or delete it here", REVERT),
        GROUP_OFFSET_LOST("Set the group's offset in the source yourself", REVERT),
        TOPIC_ONLY_HERE("Copy its records to the source first", REVERT),
        HELD_MESSAGES("Wait until 'mortise delayed list' shows none", REVERT),
        OTHER_PRODUCER("Stop that producer, and accept this finding", REVERT),
        DELETED_HERE("These records cannot be restored", REVERT),
        COMPACTED_HERE("Compare the keys of both sides after the return", REVERT),
        REFUSED_RECORDS("Change the topic in the source so that it accepts them", REVERT),
        NOT_COPIED_BACK("Wait until the link has caught up", DELETE),
        RETURNED_TOPIC("Delete that topic here first", DELETE);

        private final String remedy;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<LinkAction> stops;

        Kind(String remedy, LinkAction... stops) {
            this.remedy = remedy;
            this.stops = List.of(stops);
        }

        public String remedy() {
            return remedy;
        }

        public List<LinkAction> stops() {
            return stops;
        }

        /** Returns true if a promotion or return waits for the finding to end by itself. */
        public boolean isAwaited() {
            return switch (this) {
                case TOPIC_NOT_COPIED, LAG, GROUP_MEMBERS, GROUP_WAITING, GROUP_MEMBERS_HERE ->
                        true;
                default -> false;
            };
        }
    }

    /** Returns what identifies this finding in another check. */
    public String subject() {
        return kind + " " + topic + " " + group;
    }

    boolean stops(LinkAction action) {
        return kind.stops.contains(action);
    }

    /** Returns the message and the remedy. */
    String describe() {
        return message + ". " + kind.remedy;
    }
}
