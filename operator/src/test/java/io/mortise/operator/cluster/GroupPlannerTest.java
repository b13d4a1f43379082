// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Map;
import java.util.Set;

/**
 * Plans group 1, while group 2 is wanted and ready. Pods and nodes are written as in {@link
 * PlannerTest}. The members list the group as active or draining, do not list it, or are silent.
 */
final class GroupPlannerTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            textBlock =
"""
a new group starts at once          | true  | silent   | ''  | ''    | Scale[replicas=3]
it waits for its registration       | true  | unlisted | RRR | ''    | Wait[phase=GroupUnavailable
nothing is left to do               | true  | active   | RRR | IAI   | Done
an update begins with a follower    | true  | active   | rrr | IIA   | Restart[id=1]
and waits until it is in sync       | true  | active   | rRr | IBA   | Wait[phase=Updating
the leader is last                  | true  | active   | RRr | IIA   | Restart[id=2]
no update without a leader          | true  | active   | rrr | ''    | Wait[phase=GroupUnavailable
no node of a group is removed       | true  | active   | RRR | AIIBB | Wait[phase=Scaling
a drain by hand is reported         | true  | draining | RRR | AII   | Wait[phase=Draining, cause=Its drain cannot
a removal begins with a drain       | false | active   | rrr | AII   | Drain[group=1]
also without a leader               | false | active   | SNN | ''    | Drain[group=1]
the pods stay during the drain      | false | draining | rrr | AII   | Wait[phase=Draining
a corrected spec still reaches them | false | draining | nnn | ''    | Replace[id=2]
silent members prove nothing        | false | silent   | NNN | ''    | Wait[phase=Draining
not even without pods               | false | silent   | ''  | ''    | Wait[phase=Draining
a drained group stops               | false | unlisted | NNN | ''    | Scale[replicas=0]
and is then deleted                 | false | unlisted | ''  | ''    | Delete
unless it has registered meanwhile  | false | active   | ''  | ''    | Scale[replicas=3]
""")
    void choosesTheNextStep(
            String situation,
            boolean wanted,
            String listing,
            String pods,
            String nodes,
            String step) {
        Planner planner = planner(3, pods, nodes);
        var other = new GroupState(false, null, "");
        var state = new GroupState(listing.equals("draining"), planner.seen().roster(), "");
        Map<Integer, GroupState> listed =
                switch (listing) {
                    case "silent" -> null;
                    case "unlisted" -> Map.of(2, other);
                    default -> Map.of(1, state, 2, other);
                };

        assertThat(
                        new GroupPlanner(1, wanted ? Set.of(1, 2) : Set.of(2), planner, listed)
                                .next()
                                .toString())
                .as(situation)
                .startsWith(step);
    }

    @Test
    void aDrainWaitsForTheGroupsThatReplaceIt() {
        var listed = Map.of(1, new GroupState(false, null, ""));

        assertThat(
                        new GroupPlanner(1, Set.of(2), planner(3, "RRR", "AII"), listed)
                                .next()
                                .message())
                .isEqualTo("Waiting for group 2 to register");
    }

    @Test
    void aStoppedClusterKeepsAGroupThatIsNotDrained() {
        assertThat(new GroupPlanner(1, Set.of(), planner(0, "RRR", ""), null).next())
                .isEqualTo(new Step.Scale(0));
        assertThat(new GroupPlanner(1, Set.of(), planner(0, "", ""), null).next())
                .isEqualTo(Step.Done.STOPPED);
    }

    private static Planner planner(int wanted, String pods, String nodes) {
        return new Planner(
                wanted,
                PlannerTest.WANTED,
                false,
                PlannerTest.observe(pods, nodes, PlannerTest.WANTED, false));
    }
}
